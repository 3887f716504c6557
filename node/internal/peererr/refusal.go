package peererr

import (
	"strings"

	"graticule/replication"
)

// First bytes of the answer on a commit stream; 0 is success.
const (
	refusalText  = 1 // the message follows
	refusalCoded = 2 // the code, a space and the message follow
)

// EncodeRefusal returns the answer to a commit that failed with err.
func EncodeRefusal(err error, level replication.FormatLevel) []byte {
	code, message := Encode(err, level)
	if code == "" {
		return append([]byte{refusalText}, message...)
	}
	return append([]byte{refusalCoded}, code+" "+message...)
}

// DecodeRefusal decodes the output of EncodeRefusal, which is never empty.
func DecodeRefusal(answer []byte) error {
	code, message := "", string(answer[1:])
	if answer[0] == refusalCoded {
		code, message, _ = strings.Cut(message, " ")
	}
	return Decode(code, message)
}
