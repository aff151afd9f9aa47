import dev.ottla.NewRecord;
import dev.ottla.Ottla;
import dev.ottla.OttlaException;
import dev.ottla.ProduceOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAmount;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.TimePeriod;

/** Writes a value of the table with Ottla's package, and with Avro's library. programs.ts describes the output. */
final class TypesWriter {
  private static final GenericData DATA = new GenericData();

  static {
    List.of(
        new Conversions.DecimalConversion(), new Conversions.BigDecimalConversion(), new Conversions.UUIDConversion(),
        new Conversions.DurationConversion(), new TimeConversions.DateConversion(),
        new TimeConversions.TimeMillisConversion(), new TimeConversions.TimeMicrosConversion(),
        new TimeConversions.TimestampMillisConversion(), new TimeConversions.TimestampMicrosConversion(),
        new TimeConversions.TimestampNanosConversion(), new TimeConversions.LocalTimestampMillisConversion(),
        new TimeConversions.LocalTimestampMicrosConversion(), new TimeConversions.LocalTimestampNanosConversion())
        .forEach(DATA::addLogicalTypeConversion);
  }

  static void row(Ottla kafka, int index, Object value, boolean isAvro) throws IOException {
    String subject = "row-" + index + "-value";
    for (ProduceOptions options : List.of(new ProduceOptions(), new ProduceOptions().valueSchema(subject))) {
      try {
        kafka.produce("row-" + index, options, NewRecord.ofValues("java", fieldsOf(value)));
      } catch (OttlaException error) {
        System.out.println(index + " " + error.getMessage());
      }
    }
    if (isAvro) {
      Schema schema = new Schema.Parser().parse(kafka.schema(subject).schema());
      var record = new GenericData.Record(schema);
      fieldsOf(forAvro(schema.getField("plain").schema(), value)).forEach(record::put);
      var bytes = new ByteArrayOutputStream();
      new GenericDatumWriter<>(schema, DATA).write(record, EncoderFactory.get().directBinaryEncoder(bytes, null));
      System.out.println("official " + index + " " + HexFormat.of().formatHex(bytes.toByteArray()));
    }
  }

  private static Map<String, Object> fieldsOf(Object value) {
    Map<String, Object> fields = new HashMap<>();
    fields.put("plain", value);
    fields.put("choice", value);
    fields.put("list", Collections.singletonList(value));
    fields.put("map", Collections.singletonMap("k", value));
    return fields;
  }

  /** Avro's library has classes of its own for these values. */
  private static Object forAvro(Schema type, Object value) {
    return switch (value) {
      case byte[] bytes -> type.getType() == Schema.Type.FIXED ? new GenericData.Fixed(type, bytes) : ByteBuffer.wrap(bytes);
      case Enum<?> symbol -> new GenericData.EnumSymbol(type, symbol.name());
      case TemporalAmount amount -> TimePeriod.from(amount);
      case ZonedDateTime zoned -> zoned.toInstant();
      case null, default -> value;
    };
  }
}
