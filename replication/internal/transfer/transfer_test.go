package transfer

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func ignore(int) error { return nil }

func pack(t testing.TB, dir string) *bytes.Buffer {
	var b bytes.Buffer
	check(t, replication.Pack(&b, dir))
	return &b
}

// delta returns what is sent to make the folder to equal from.
func delta(t testing.TB, from, to string) []byte {
	have := Inventory{}
	check(t, List(to, have.Add))
	var b bytes.Buffer
	check(t, Encode(&b, pack(t, from), have))
	return b.Bytes()
}

// Between interrupted attempts files appear, vanish, grow, shrink and are damaged, on both sides.
func TestAnyPartialCopyIsCompleted(t *testing.T) {
	source := rand.NewChaCha8([32]byte{1})
	random, content := rand.New(source), make([]byte, 3*blockSize)
	_, _ = source.Read(content)
	from, to := t.TempDir(), t.TempDir()
	for round := range 25 {
		for _, dir := range []string{from, from, to} {
			path := filepath.Join(dir, fmt.Sprint(random.IntN(3)))
			data := bytes.Clone(content[:random.IntN(3)*blockSize+random.IntN(2)*random.IntN(blockSize)])
			if len(data) > 0 {
				data[random.IntN(len(data))]++
			}
			if check(t, os.WriteFile(path, data, 0o600)); random.IntN(4) == 0 {
				check(t, os.Remove(path))
			}
		}
		whole := delta(t, from, to)
		cut := random.IntN(len(whole))
		if Decode(bytes.NewReader(whole[:cut]), to, ignore) == nil {
			t.Fatalf("round %d: %d of %d bytes were accepted", round, cut, len(whole))
		}
		rest := delta(t, from, to)
		if len(rest) > len(whole)-cut+blockSize+100 {
			t.Errorf("round %d: %d bytes follow %d of %d", round, len(rest), cut, len(whole))
		}
		check(t, Decode(bytes.NewReader(rest), to, ignore))
		if !bytes.Equal(pack(t, from).Bytes(), pack(t, to).Bytes()) {
			t.Fatalf("round %d: the copy differs", round)
		}
	}
}

func TestGoldenTransfer(t *testing.T) {
	from, to := t.TempDir(), t.TempDir()
	for _, path := range []string{from + "/kept", from + "/sent", to + "/kept"} {
		check(t, os.WriteFile(path, []byte("data"), 0o600))
	}
	var inventory []byte
	check(t, List(to, func(batch []byte) error { inventory = batch; return nil }))
	stored := golden.Check(t, "transfer.golden",
		golden.Bytes{Name: "inventory", Data: inventory}, golden.Bytes{Name: "delta", Data: delta(t, from, to)})
	check(t, Decode(bytes.NewReader(stored[1].Data), to, ignore))
}

const oneByte = "\x00\x00\x00\x00\x00\x00\x00\x01"

func TestMalformedTransfersAreRefused(t *testing.T) {
	for name, input := range map[string]string{
		"path":          "\x04../x" + oneByte + "\x01x\x00",
		"parent":        "\x02.." + oneByte + "\x01x\x00",
		"missing block": "\x01a" + oneByte + "\x00\x00",
		"unknown tag":   "\x01a" + oneByte + "\x07\x00",
		"negative size": "\x01a\xff" + oneByte[1:] + "\x00",
		"repeated file": "\x01a" + oneByte + "\x01x\x01a" + oneByte + "\x01x\x00",
	} {
		if err := Decode(bytes.NewBufferString(input), t.TempDir(), ignore); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte("\x01a" + oneByte + "\x01x\x00"))
	f.Fuzz(func(t *testing.T, input []byte) {
		parent := t.TempDir()
		dir := filepath.Join(parent, "staging")
		if Decode(bytes.NewReader(input), dir, ignore) == nil {
			check(t, replication.Pack(io.Discard, dir))
		}
		if files, _ := os.ReadDir(parent); len(files) != 1 {
			t.Errorf("wrote outside the staging folder: %v", files)
		}
	})
}
