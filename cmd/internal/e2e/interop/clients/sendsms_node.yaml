# The node that is compared with smsbox. sendsms.go fills this in.
node_id: sendsms
data_dir: "{{.Dir}}/data"
smpp: {listen: "127.0.0.1:{{.SMPP}}"}
api: {listen: "127.0.0.1:{{.API}}"}
http: {listen: "127.0.0.1:0"}
callback: {listen: ""}
cluster: {listen: "127.0.0.1:{{.Cluster}}"}
policy: {file: "{{.Dir}}/sendsms_policy.yaml"}
credentials:
  default: {source: env}
