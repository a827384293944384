# want: yaml:3: the line is not UTF-8
node_id: a
# ÿÿ
