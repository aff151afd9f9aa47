package dev.ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.ottla.junit.OttlaTest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
@OttlaTest(users = "alice:secret", awsIam = true, oidc = true)
class CloudLoginsTest {
  @Test
  void shortenedTokenOpensTheControlApi(Ottla kafka) throws IOException, InterruptedException {
    kafka.changeLogins(new ChangeLoginsOptions().tokenLifetime(Duration.ofMinutes(2)));
    HttpRequest request = HttpRequest.newBuilder(URI.create(kafka.oidcTokenUrl()))
        .header("Content-Type", "application/x-www-form-urlencoded")
        .POST(BodyPublishers.ofString("grant_type=client_credentials&client_id=alice&client_secret=secret"))
        .build();
    String body = HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    Map<?, ?> token = (Map<?, ?>) JsonParser.parse(body);
    assertEquals(120, ((Number) token.get("expires_in")).intValue());

    ConnectOptions login = new ConnectOptions().user("bearer-token", (String) token.get("access_token"));
    try (Ottla remote = Ottla.connect(kafka.bootstrapServers(), login)) {
      assertTrue(remote.brokerConfigs(1).stream().anyMatch(entry -> String.valueOf(entry.value()).contains("AWS_MSK_IAM")));
    }
  }
}
