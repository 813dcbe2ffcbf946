package shop

import (
	"bytes"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"os/exec"
	"testing"
)

var kafka struct{ Bootstrap, API, Token string }

type object = map[string]any

func TestMain(m *testing.M) {
	cluster := exec.Command("brokerbench", "serve", "--ephemeral", "--ready-json", "--brokers", "1",
		"--topic", "orders:3", "--topic", "payments")
	cluster.Stderr = os.Stderr
	stdin, _ := cluster.StdinPipe() // The cluster ends when this closes, even if the tests crash.
	stdout, _ := cluster.StdoutPipe()
	if err := cluster.Start(); err != nil {
		log.Fatal(err)
	}
	if err := json.NewDecoder(stdout).Decode(&kafka); err != nil {
		log.Fatal("the cluster did not start: ", errors.Join(err, cluster.Wait()))
	}
	m.Run()
	stdin.Close()
	cluster.Wait()
}

// call fails the test with the server's explanation if the call fails. result may be nil.
func call(t *testing.T, name string, input object, result any) {
	t.Helper()
	body, _ := json.Marshal(input)
	request, _ := http.NewRequest("POST", kafka.API+"/"+name, bytes.NewReader(body))
	request.Header.Set("Authorization", "Bearer "+kafka.Token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		var failure struct{ Error string }
		json.NewDecoder(response.Body).Decode(&failure)
		t.Fatalf("%s: %s", name, failure.Error)
	}
	if err := json.NewDecoder(response.Body).Decode(&result); err != nil {
		t.Fatal(err)
	}
}

func TestBilling(t *testing.T) {
	call(t, "testCluster.reset", object{}, nil)
	startBilling(t, kafka.Bootstrap)
	call(t, "testCluster.waitForAssignment", object{"group": "billing"}, nil)

	call(t, "testCluster.produce", object{"topic": "orders", "records": []object{{"key": "7", "value": "129.90"}}}, nil)
	call(t, "testCluster.waitForConsumed", object{"group": "billing"}, nil)

	var payments struct{ Records []struct{ Key, Value string } }
	call(t, "testCluster.waitForRecords", object{"topic": "payments", "count": 1}, &payments)
	if len(payments.Records) != 1 || payments.Records[0].Key != "7" {
		t.Errorf("payments: %v", payments.Records)
	}
}
