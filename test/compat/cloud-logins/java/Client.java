import java.util.Properties;
import java.util.Scanner;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** The Java set-ups. The head of logins.test.ts describes the input and output. */
public final class Client {
  private static final String BEARER = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLogin";
  private static final String IAM = "software.amazon.msk.auth.iam.IAM";
  private static final String HANDLER = "sasl.login.callback.handler.class";

  public static void main(String[] args) {
    String url = System.getenv("OTTLA_OIDC_TOKEN_URL");
    String id = System.getenv("CLIENT_ID");
    String secret = System.getenv("CLIENT_SECRET");
    Properties config = new Properties();
    config.put("bootstrap.servers", System.getenv("KAFKA_BROKERS"));
    config.put("security.protocol", args.length > 1 ? "SASL_SSL" : "SASL_PLAINTEXT");
    config.put("sasl.mechanism", "OAUTHBEARER");
    config.put("sasl.jaas.config", BEARER + "Module required;");
    switch (args[0]) {
      case "iam" -> {
        config.put("sasl.mechanism", "AWS_MSK_IAM");
        config.put("sasl.jaas.config", IAM + "LoginModule required;");
        config.put("sasl.client.callback.handler.class", IAM + "ClientCallbackHandler");
      }
      case "signer" -> config.put(HANDLER, IAM + "OAuthBearerLoginCallbackHandler");
      case "oidc" -> {
        System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", url);
        config.put(HANDLER, BEARER + "CallbackHandler");
        config.put("sasl.oauthbearer.token.endpoint.url", url);
        config.put("sasl.oauthbearer.client.credentials.client.id", id);
        config.put("sasl.oauthbearer.client.credentials.client.secret", secret);
      }
      case "oidc-strimzi" -> {
        config.put(HANDLER, "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler");
        String options = "oauth.token.endpoint.uri=\"%s\" oauth.client.id=\"%s\" oauth.client.secret=\"%s\";";
        config.put("sasl.jaas.config", BEARER + "Module required " + options.formatted(url, id, secret));
      }
      default -> throw new IllegalArgumentException(args[0]);
    }
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
        producer.send(new ProducerRecord<>(lines.nextLine(), "v")).get();
        System.out.println("sent");
      }
    } catch (Exception error) {
      Throwable cause = error;
      while (cause.getCause() != null) cause = cause.getCause();
      System.out.println("failed " + cause);
    }
  }
}
