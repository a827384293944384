#!/usr/bin/env bash
# Starts a node with a simulated SMS API and submits four texts to it as an ESME: `make demo`. It exits with 0 only if
# three of them are delivered, the last one is refused, and the node stops cleanly.
#
#   cmd/demo.sh [FOLDER]    folder with smppbridged and smppctl (bin)
set -euo pipefail
bin=${1:-bin}

coproc node { exec "$bin/smppbridged" dev --smpp 127.0.0.1:0 --http 127.0.0.1:0; }
pid=$node_PID
trap 'kill "$pid" 2>/dev/null || true; printf "\nDEMO FAILED\n" >&2' EXIT
while IFS= read -r line <&"${node[0]}"; do
	echo "$line"
	read -r name addr _ <<<"$line"
	case $name in
	SMPP) smpp=$addr ;;
	HTTP) http=$addr ;;
	ready) break ;;
	esac
done

submit() { # TITLE ACCOUNT PHONE TEXT
	printf '\n== %s, from account %s\n%s\n' "$1" "$2" "$4"
	SMPP_PASSWORD=secret "$bin/smppctl" send --addr "$smpp" --http "$http" --account "$2" --from 10690000 --phone "$3" --text "$4" 2>&1
}

submit 'a one-time code' otp 13800138001 '您的验证码是471153，5分钟内有效，请勿泄露。'
submit 'a notice with its signature in the text' bank 13800138002 '【速通银行】尊敬的王女士，您的订单A1042已发货，请注意查收。'
submit 'a long Chinese text in parts' test 13800138003 "$(printf '这是一条很长的通知，分成几段发送，由网关合并为一条。%.0s' {1..8})"
answer=$(submit 'a text that no template matches' otp 13800138004 'hello from 2004') || true
echo "$answer"
[[ $answer = *status=0x00000063* ]] # ESME_RINVDFTMSGID

printf '\n== what became of the notice: smppctl where 0000000002\n'
"$bin/smppctl" where --http "$http" 0000000002

trap - EXIT
kill "$pid"
wait "$pid"
printf '\nall as it should be\n'
