// Package nexusdtest starts a real NexusD daemon for the tests of an application.
package nexusdtest

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nexusd.io/nexusd"
)

const startTime = 2 * time.Minute

var started = regexp.MustCompile(`(?s)listener=app address=([\d.:]+).*\bstarted id=`)

// Options are the settings of a [Daemon]. A zero field stands for its default.
type Options struct {
	// Jar is the jar of the daemon. The default is the variable NEXUSD_JAR, or else the program nexusd on the PATH.
	Jar string
	// Configuration is the content of a file nexusd.yaml.
	Configuration string
}

// Daemon is a daemon without peers on free ports of the loopback interface.
type Daemon struct {
	// Address is the address for clients.
	Address string
}

// Start returns a daemon that is ready, or fails the test. The daemon ends with the test.
func Start(t testing.TB, options Options) *Daemon {
	t.Helper()
	home := t.TempDir()
	configuration := filepath.Join(home, "nexusd.yaml")
	check(t, os.WriteFile(configuration, []byte(cmp.Or(options.Configuration, "{}")), 0o600))
	log, err := os.Create(filepath.Join(home, "log"))
	check(t, err)
	defer log.Close()

	process := command(t, cmp.Or(options.Jar, os.Getenv("NEXUSD_JAR")))
	process.Args = append(process.Args, "--config="+configuration,
		"--bind=127.0.0.1", "--app-port=0", "--mesh-port=0", "--admin-port=0", "--multicast=false")
	process.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool { return strings.HasPrefix(variable, "NEXUSD_") })
	process.Stdout, process.Stderr = log, log
	check(t, process.Start())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = process.Wait()
	}()
	t.Cleanup(func() {
		_ = process.Process.Kill()
		<-ended
	})
	return &Daemon{Address: awaitAddress(t, log.Name(), ended)}
}

// Client returns a client of the daemon that is closed with the test.
func (d *Daemon) Client(t testing.TB) *nexusd.Client {
	t.Helper()
	client, err := nexusd.New(nexusd.Config{Address: d.Address})
	check(t, err)
	t.Cleanup(func() { _ = client.Close() })
	return client
}

func command(t testing.TB, jar string) *exec.Cmd {
	t.Helper()
	if jar == "" {
		if _, err := exec.LookPath("nexusd"); err != nil {
			t.Fatal("nexusdtest: no daemon was found; put nexusd on the PATH, or name its jar in NEXUSD_JAR")
		}
		return exec.Command("nexusd")
	}
	java := "java"
	if home := os.Getenv("JAVA_HOME"); home != "" {
		java = filepath.Join(home, "bin", "java")
	}
	return exec.Command(java, "-XX:TieredStopAtLevel=1", "-jar", jar)
}

func awaitAddress(t testing.TB, log string, ended <-chan struct{}) string {
	t.Helper()
	limit := time.After(startTime)
	for isOver := false; ; {
		output, err := os.ReadFile(log)
		check(t, err)
		if isOver {
			t.Fatalf("nexusdtest: the daemon did not start; it must log at the level info, as text:\n%s", output)
		}
		if match := started.FindSubmatch(output); match != nil {
			return string(match[1])
		}
		select {
		case <-ended:
			isOver = true
		case <-limit:
			isOver = true
		case <-time.After(20 * time.Millisecond):
		}
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal("nexusdtest:", err)
	}
}
