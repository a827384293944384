# The node of one scene. Its timers have their defaults. scene.go fills this in.
node_id: scene
data_dir: "{{.Dir}}/data"
smpp: {listen: "127.0.0.1:{{.SMPP}}"}
http: {listen: "127.0.0.1:{{.HTTP}}"}
callback: {listen: "127.0.0.1:{{.Callback}}", secret: "{{.CallbackSecret}}"}
cluster: {listen: "127.0.0.1:{{.Cluster}}"}
policy: {file: "{{.Dir}}/scene_policy.yaml"}
credentials:
  default: {source: env}
  tencent: {source: tencent, file: scene_tencent.key}
