// Writes through database/sql and go-sql-driver. See ../clients.ts for the input and output.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"database/sql"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
)

var settings = map[string]string{
	"default":     "",
	"interpolate": "interpolateParams=true",
	"recommended": "tls=cluster&rejectReadOnly=true&timeout=2s&readTimeout=5s&writeTimeout=5s",
}

func main() {
	bundle, err := os.ReadFile(os.Getenv("CA_FILE"))
	if err != nil {
		log.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(bundle)
	if err := mysql.RegisterTLSConfig("cluster", &tls.Config{RootCAs: roots}); err != nil {
		log.Fatal(err)
	}
	for _, line := range strings.Split(os.Getenv("CLIENTS"), "\n") {
		client := strings.Split(line, "\t")
		dsn := fmt.Sprintf("%s:%s@tcp(localhost:%s)/app?%s", client[3], client[4], client[2], settings[client[1]])
		db, err := sql.Open("mysql", dsn)
		if err != nil {
			log.Fatal(err)
		}
		go write(client[0], db)
	}
	select {}
}

func write(id string, db *sql.DB) {
	for n := 1; ; n++ {
		if _, err := db.Exec("INSERT INTO w VALUES ("+id+", ?)", n); err != nil {
			fmt.Printf("%s\terror\t%v\n", id, err)
		} else {
			fmt.Printf("%s\tok\t%d\n", id, n)
		}
		time.Sleep(200 * time.Millisecond)
	}
}
