package nexusd

import (
	"bytes"
	"context"
	"errors"
	"os"
	"strings"

	"google.golang.org/grpc/metadata"
)

// tokenSource has the token of the application, or the file that is read for each call.
type tokenSource struct{ fixed, file string }

func (t tokenSource) canChange() bool { return t.file != "" }

// read returns the empty text if there is no token. Errors name neither token nor file: either may be the secret.
func (t tokenSource) read() (string, error) {
	if t == (tokenSource{}) {
		return "", nil
	}
	token := t.fixed
	if t.file != "" {
		content, err := os.ReadFile(t.file)
		if err != nil {
			return "", invalid("TokenFile cannot be read (%v); it must be the path of a file", errors.Unwrap(err))
		}
		token = withoutByteOrderMark(content)
	}
	if token = strings.TrimSpace(token); token == "" {
		return "", invalid("the token is empty; create one with `nexusd token new`")
	}
	if position := strings.IndexFunc(token, func(r rune) bool { return r < ' ' || r > '~' }); position >= 0 {
		return "", invalid("the token has a character other than ASCII at position %d; copy it again", position+1)
	}
	return token, nil
}

// authorize returns the context of a new call, and its token.
func (t tokenSource) authorize(ctx context.Context) (context.Context, string, error) {
	token, err := t.read()
	if token != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)
	}
	return ctx, token, err
}

// withoutByteOrderMark decodes ASCII that an editor has saved as UTF-8 or UTF-16.
func withoutByteOrderMark(content []byte) string {
	for _, mark := range []string{"\xff\xfe", "\xfe\xff"} {
		if rest, ok := bytes.CutPrefix(content, []byte(mark)); ok {
			return strings.ReplaceAll(string(rest), "\x00", "")
		}
	}
	return strings.TrimPrefix(string(content), "\ufeff")
}
