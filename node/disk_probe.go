package node

import (
	"errors"
	"io"
	"os"

	"graticule/node/internal/readiness"
)

// diskProbeSize is a whole block, which is written without being read.
const diskProbeSize = 4096

// startDiskProbe watches for a disk that hangs.
func (n *Node) startDiskProbe() (func(), error) {
	return n.http.Disk.Start(readiness.DiskConfig{Write: n.writeDiskProbe, Log: n.local.Log, Fatal: n.local.Fatal}), nil
}

// writeDiskProbe overwrites its file in place, which needs no free space.
func (n *Node) writeDiskProbe() (err error) {
	var f interface {
		io.WriterAt
		io.Closer
		Sync() error
	}
	if fs, path := n.local.Host.FS(), n.local.Path("disk-probe"); fs != nil {
		f, err = fs.OpenReadWrite(path, "disk-probe")
	} else {
		f, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	}
	if err != nil {
		return err
	}
	if _, err = f.WriteAt(make([]byte, diskProbeSize), 0); err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
