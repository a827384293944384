#!/usr/bin/env bash
# "make demo" starts a node with a simulated SMS API, and submits four texts over SMPP. It shows each
# text, the simulator's record of the API call, and the receipt. It exits with 0 only if three texts
# are sent once and delivered, the fourth is refused and not sent, and the node stops cleanly.
#
#   cmd/demo.sh [FOLDER]    folder with smppbridged and smppctl (bin)
#
# It must also run on macOS, which has bash 3.2 and BSD's tools.
set -euo pipefail
bin=${1:-bin}
screen=(cat)
if [[ -t 1 && $(locale charmap 2>/dev/null) = GB* ]]; then
	screen=(iconv -f UTF-8 -t GB18030)
fi
export LC_ALL=C SMPP_PASSWORD=secret
unset "${!SMPPCTL_@}" # These settings belong to the user's real node.

# The output shows an ellipsis for this middle of the long text.
middle='本周六凌晨一点至五点，网上银行和手机银行将暂停转账、缴费和查询服务，'
middle+='刷卡消费和柜员机取款不受影响。请您提前做好安排，由此带来的不便，'
next=1 # sequence number of the next SMS in the simulator's ledger

main() {
	start_node
	echo "An SMPP client sends free text. The simulated Alibaba Cloud API takes only approved templates."
	deliver '1. A one-time code' otp 13800138001 '您的验证码是471153，5分钟内有效，请勿泄露。'
	deliver '2. A notice with its signature in the text' bank 13800138002 '【速通银行】尊敬的王女士，您的订单A1042已发货，请注意查收。'
	deliver '3. A long text: two parts become one API call' test 13800138003 "系统维护通知：${middle}敬请谅解。"
	[[ $answer = *part=2* ]] || fail "want two parts, but got: $answer"
	refuse '4. A text that matches no template' otp 13800138004 'hello from 2004'
	stop_node || fail "the node did not stop cleanly"
	trap - EXIT
	printf '\nTo see the console, run "%s/smppbridged dev" and open http://127.0.0.1:9775/\n' "$bin"
}

# start_node sets pid, and the addresses smpp, http and simulator.
start_node() {
	local dir name addr
	dir=$(mktemp -d)
	mkfifo "$dir/output"
	"$bin/smppbridged" dev --smpp 127.0.0.1:0 --http 127.0.0.1:0 --api '' --log-level error >"$dir/output" &
	pid=$!
	trap 'stop_node || true; printf "\nDEMO FAILED\n" >&2' EXIT
	exec 4<"$dir/output" # It stays open, so that the node can write more.
	rm -r "$dir"
	while read -r -t 120 name addr _; do
		addr=${addr#http://}
		case $name in
		SMPP) smpp=$addr ;;
		HTTP) http=$addr ;;
		simulator) simulator=${addr%%/*} ;;
		ready) return ;;
		esac
	done <&4
	fail "the node did not start"
}

stop_node() { kill "$pid" 2>/dev/null && wait "$pid"; }

deliver() { # TITLE ACCOUNT PHONE TEXT
	submit "$@" || fail "$answer"
	read_ledger
	next=$((next + 1))
	[[ $ledger = *'"seq"'* && $ledger != *'"seq"'*'"seq"'* ]] || fail "want one new SMS, but the simulator has: $ledger"
	local entry='"sign":"([^"]+)","template":"([^"]+)","params":"(.+)","phone":"'$3'"'
	[[ $ledger =~ $entry ]] || fail "want an SMS to $3, but the simulator has: $ledger"
	local sign=${BASH_REMATCH[1]} template=${BASH_REMATCH[2]} params=${BASH_REMATCH[3]//\\/}
	row 'API got' "SignName=$sign TemplateCode=$template"
	row '' "TemplateParam=$params"
	rows receipt '^deliver_sm +(.*)'
}

refuse() { # TITLE ACCOUNT PHONE TEXT
	if submit "$@"; then
		fail "want a refusal, but got: $answer"
	fi
	read_ledger
	[[ $ledger != *'"seq"'* ]] || fail "the refused text was sent: $ledger"
	rows refused '^submit_sm_resp +(status=0x00000063.*)' # ESME_RINVDFTMSGID
	rows reason ': (at character .*)'
}

# submit sets answer to the output of the client. It fails unless each part was delivered.
submit() { # TITLE ACCOUNT PHONE TEXT
	printf '\n%s\n' "$1"
	row 'client sent' "$4"
	answer=$("$bin/smppctl" send --addr "$smpp" --http "$http" --account "$2" --from 10690000 --phone "$3" --text "$4" 2>&1)
}

# read_ledger sets ledger to the simulator's HTTP response, which lists the SMS not yet shown.
read_ledger() {
	{
		printf 'GET /sim/ledger?since=%d HTTP/1.0\r\n\r\n' "$next" >&3
		ledger=$(cat <&3)
	} 3<>"/dev/tcp/${simulator/://}" || fail "the simulator does not respond"
	[[ $ledger = 'HTTP/1.0 200 '* ]] || fail "the simulator responds: $ledger"
}

# rows shows the pattern's group for each matching line of answer. Receipts arrive in any order.
rows() { # LABEL PATTERN
	local line found=
	while read -r line; do
		if [[ $line =~ $2 ]]; then
			row "$1" "${BASH_REMATCH[1]}"
			found=yes
		fi
	done < <(sort <<<"$answer")
	[[ $found ]] || fail "want a line like '$2', but got: $answer"
}

row() { printf '   %-12s %s\n' "$1" "${2/"$middle"/…}" | "${screen[@]}"; }

fail() {
	echo "$1" >&2
	exit 1
}

main
