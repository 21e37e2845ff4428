package nexusd

import (
	"context"
	"log/slog"
	"net"
	"os"
	"testing"

	"google.golang.org/protobuf/reflect/protoregistry"
)

func TestLeavesTheNamesOfTheProtocolToTheStubsOfTheApplication(t *testing.T) {
	if _, err := protoregistry.GlobalFiles.FindDescriptorByName("nexusd.sidecar.Message"); err == nil {
		t.Error("the client has registered the types of the protocol")
	}
	for _, file := range []string{"sidecar.proto", "nexusd/sidecar.proto"} {
		if _, err := protoregistry.GlobalFiles.FindFileByPath(file); err == nil {
			t.Error("the client has registered", file)
		}
	}
}

func TestUsesTheSecondHostOfANameWhenTheFirstIsSilent(t *testing.T) {
	host, port, err := net.SplitHostPort(os.Getenv("NEXUSD_ADDRESS"))
	if err != nil {
		t.Skip("it needs the daemon of GoClientIT")
	}
	silent, err := net.Listen("tcp", "127.0.0.2:"+port)
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	system := lookupHost
	defer func() { lookupHost = system }()
	lookupHost = func(context.Context, string) ([]string, error) { return []string{"127.0.0.2", host}, nil }

	client, err := New(Config{Address: "mesh.test:" + port, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if _, err := client.Publish(t.Context(), Message{Topic: "go/named"}); err != nil {
		t.Error(err)
	}
}
