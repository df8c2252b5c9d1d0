// Prints the rows that are inserted after a GTID set. The test adds settings() from the guide.
package main

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"log"
	"log/slog"
	"os"

	"github.com/go-mysql-org/go-mysql/mysql"
	"github.com/go-mysql-org/go-mysql/replication"
)

type object = map[string]any

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ca := x509.NewCertPool()
	ca.AppendCertsFromPEM(must(os.ReadFile("ca.crt")))
	config := settings(ca)
	config.Logger = slog.Default()
	position := must(mysql.ParseMysqlGTIDSet(os.Args[1]))
	stream := must(replication.NewBinlogSyncer(config).StartSyncGTID(position))
	out := json.NewEncoder(os.Stdout)
	for {
		if event, ok := must(stream.GetEvent(context.Background())).Event.(*replication.RowsEvent); ok {
			for _, row := range event.Rows {
				source := object{"table": string(event.Table.Table)}
				out.Encode(object{"op": "c", "source": source, "after": object{"n": row[0]}})
			}
		}
	}
}
