import com.sun.security.auth.module.Krb5LoginModule;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.PrivilegedExceptionAction;
import java.util.HashMap;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateDelegationTokenRequest;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.utils.Utils;

/**
 * Logs in with the JDK's GSSAPI client, and prints each response of the broker and finally the connection's principal. The arguments
 * are name=value pairs, which the type Exchange in test/compat/kerberos/reference.test.ts describes.
 */
public final class GssapiExchange {
    private final Map<String, String> options = new HashMap<>();
    private Socket socket;
    private byte[] firstToken;

    public static void main(String[] args) throws Exception {
        GssapiExchange exchange = new GssapiExchange();
        for (String arg : args) exchange.options.put(arg.split("=", 2)[0], arg.split("=", 2)[1]);
        exchange.run();
    }

    private void run() throws Exception {
        try (Socket first = connect()) {
            if (!logIn(options.get("principal"))) return;
            if (options.containsKey("reauthenticateAs") && !logIn(options.get("reauthenticateAs"))) return;
            // A new delegation token names its owner, which is the only way to read one's own principal.
            var request = new CreateDelegationTokenRequest.Builder(new CreateDelegationTokenRequestData()).build((short) 2);
            var token = ((CreateDelegationTokenResponse) call(request)).data();
            System.out.println(token.principalType() + ":" + token.principalName());
            if (!options.containsKey("replay")) return;
            try (Socket second = connect()) {
                handshake();
                authenticate(firstToken);
            }
        } catch (EOFException | SocketException e) {
            System.out.println("closed");
        }
    }

    private Socket connect() throws IOException {
        socket = new Socket("127.0.0.1", Integer.parseInt(options.get("port")));
        return socket;
    }

    private boolean logIn(String principal) throws Exception {
        Subject subject = new Subject();
        Krb5LoginModule module = new Krb5LoginModule();
        module.initialize(subject, null, new HashMap<>(),
            Map.of("useKeyTab", "true", "keyTab", options.get("keytab"), "principal", principal, "doNotPrompt", "true"));
        module.login();
        module.commit();
        String[] service = options.getOrDefault("service", "kafka/localhost").split("/");
        SaslClient client = Sasl.createSaslClient(new String[] {"GSSAPI"}, options.get("authorizationId"), service[0], service[1],
            Map.of(Sasl.SERVER_AUTH, options.getOrDefault("mutual", "false")), null);
        boolean isBare = !handshake();
        byte[] challenge = new byte[0];
        for (int step = 0; challenge != null && !client.isComplete(); step++) {
            byte[] received = challenge;
            byte[] token = Subject.doAs(subject, (PrivilegedExceptionAction<byte[]>) () -> client.evaluateChallenge(received));
            if (token == null) token = new byte[0];
            if (step == 0) firstToken = token;
            if (String.valueOf(step).equals(options.get("alteredStep"))) token[token.length - 1] ^= 1;
            if (isBare) {
                write(token);
                // No frame follows the last token. If one did, it would be read as the next response, and fail.
                if (!client.isComplete()) challenge = read();
            } else {
                challenge = authenticate(token);
            }
        }
        return challenge != null;
    }

    /** Returns whether the tokens travel in SaslAuthenticate requests. */
    private boolean handshake() throws IOException {
        String version = options.getOrDefault("handshake", "1");
        if (version.equals("none")) return false;
        call(new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("GSSAPI"), Short.parseShort(version)));
        return version.equals("1");
    }

    /** Returns the challenge, or null after an error. */
    private byte[] authenticate(byte[] token) throws IOException {
        var request = new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(token), (short) 2);
        var response = (SaslAuthenticateResponse) call(request);
        if (response.error() != Errors.NONE) {
            System.out.println(response.error() + ": " + response.errorMessage());
            return null;
        }
        long hours = Math.round(response.sessionLifetimeMs() / 3_600_000.0);
        System.out.println(response.saslAuthBytes().length > 0 ? "challenge" : "session of " + hours + " h");
        return response.saslAuthBytes();
    }

    private AbstractResponse call(AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "exchange", 1);
        write(Utils.toArray(request.serializeWithHeader(header)));
        return AbstractResponse.parseResponse(ByteBuffer.wrap(read()), header);
    }

    private void write(byte[] frame) throws IOException {
        socket.getOutputStream().write(ByteBuffer.allocate(4 + frame.length).putInt(frame.length).put(frame).array());
    }

    private byte[] read() throws IOException {
        DataInputStream input = new DataInputStream(socket.getInputStream());
        return input.readNBytes(input.readInt());
    }
}
