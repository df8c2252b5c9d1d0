// Writes through database/sql and go-sql-driver. See ../clients.ts for the input and output.
package main

import (
	"context"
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
	"default":      "",
	"interpolate":  "interpolateParams=true",
	"transactions": "tls=cluster",
	"recommended":  "tls=cluster&rejectReadOnly=true&timeout=2s&readTimeout=5s&writeTimeout=5s",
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
		dsn := fmt.Sprintf("%s:%s@tcp(%s:%s)/app?%s", client[3], client[4], os.Getenv("DB_HOST"), client[2], settings[client[1]])
		db, err := sql.Open("mysql", dsn)
		if err != nil {
			log.Fatal(err)
		}
		insert := "INSERT INTO w VALUES (" + client[0] + ", ?)"
		if client[1] == "transactions" {
			go write(client[0], inTransactions(db, insert))
			continue
		}
		go write(client[0], func(n int) error {
			_, err := db.Exec(insert, n)
			return err
		})
	}
	select {}
}

// It holds one connection, because the pool would silently retry on another.
func inTransactions(db *sql.DB, insert string) func(int) error {
	connection, refusal := db.Conn(context.Background())
	return func(n int) error {
		if refusal != nil {
			return refusal
		}
		tx, err := connection.BeginTx(context.Background(), nil)
		if err != nil {
			return err
		}
		defer tx.Rollback()
		if _, err := tx.Exec(insert, n); err != nil {
			return err
		}
		return tx.Commit()
	}
}

func write(id string, insert func(int) error) {
	for n := 1; ; n++ {
		if err := insert(n); err != nil {
			fmt.Printf("%s\terror\t%v\n", id, err)
		} else {
			fmt.Printf("%s\tok\t%d\n", id, n)
		}
		time.Sleep(200 * time.Millisecond)
	}
}
