package ottlatest

import (
	"encoding/json"
	"net/http"
	"net/url"
	"testing"
	"time"
)

func TestChangeLoginsSendsOnlyTheFieldsThatAreSet(t *testing.T) {
	t.Parallel()
	kafka := Start(t, User("alice", "secret"))
	kafka.ChangeLogins(LoginChange{SessionLifetime: new(time.Minute)})
	equal(t, kafka.ChangeLogins(LoginChange{RefuseRenewals: new(2)}).SessionLifetime, time.Minute)
	equal(t, kafka.ChangeLogins(LoginChange{SessionLifetime: new(time.Duration(0))}).SessionLifetime, time.Duration(0))
	equal(t, kafka.Logins().RefuseRenewals, 2)
}

func TestShortenedTokenOpensTheControlAPI(t *testing.T) {
	t.Parallel()
	kafka := Start(t, User("alice", "secret"), AWSIAM(), OIDC())
	kafka.ChangeLogins(LoginChange{TokenLifetime: new(2 * time.Minute)})
	form := url.Values{"grant_type": {"client_credentials"}, "client_id": {"alice"}, "client_secret": {"secret"}}
	response := must(http.PostForm(kafka.OIDCTokenURL(), form))
	var token struct {
		AccessToken string `json:"access_token"`
		ExpiresIn   int    `json:"expires_in"`
	}
	equal(t, json.NewDecoder(response.Body).Decode(&token), nil)
	equal(t, response.Body.Close(), nil)
	equal(t, token.ExpiresIn, 120)

	login := ConnectOptions{Bootstrap: kafka.BootstrapServers(), Username: "bearer-token", Password: token.AccessToken}
	configs := must(must(Connect(ctx, login)).BrokerConfigs(ctx, 1))
	contains(t, string(must(json.Marshal(configs))), "AWS_MSK_IAM")
}
