# Each installation adds a row and prints how many there are.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: application
          image: {{ quote .Values.image }}
          command:
            - mysql
            - --user=$(USER)
            - --database=$(DATABASE)
            - --skip-column-names
            - --execute=CREATE TABLE IF NOT EXISTS starts (id SERIAL PRIMARY KEY);
              CREATE OR REPLACE VIEW total AS SELECT COUNT(*) AS n FROM starts;
              INSERT INTO starts VALUES (); SELECT n FROM total
          env:
            {{- range $variable, $key := dict "MYSQL_HOST" "host" "USER" "username" "MYSQL_PWD" "password" "DATABASE" "database" }}
            - name: {{ $variable }}
              valueFrom:
                secretKeyRef:
                  name: {{ include "radondb-mysql-cluster.secretName" (list $.Subcharts.mysql "web_shop") }}
                  key: {{ $key }}
            {{- end }}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
