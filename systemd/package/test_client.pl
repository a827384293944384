# Usage: test_client.pl submit PHONE...   submits a code to each number as a transmitter, and prints the message_ids
#        test_client.pl receive           prints "MESSAGE_ID STAT" for each receipt, until it is killed
# Unlike "smppctl send", this client can collect a receipt in a later session.
use strict;
use warnings;
use utf8;
use IO::Socket::INET;

use constant { BIND_RECEIVER => 1, BIND_TRANSMITTER => 2, SUBMIT_SM => 4, DELIVER_SM => 5, RESPONSE => 0x80000000 };

my ($action, @phones) = @ARGV;
my $socket = IO::Socket::INET->new('127.0.0.1:2775') or die "connect: $!";
my $last_sequence = 0;
$| = 1;

sub write_pdu {
	my ($command, $sequence, $body) = @_;
	print $socket pack('N4', 16 + length $body, $command, 0, $sequence) . $body;
}

sub read_pdu {
	read($socket, my $header, 16) or die "the node closed the connection\n";
	my ($length, $command, $status, $sequence) = unpack 'N4', $header;
	die "command $command has the status $status\n" if $status;
	read $socket, my $body, $length - 16;
	return ($command, $sequence, $body);
}

# request returns the body of the response.
sub request {
	my ($command, $body) = @_;
	write_pdu($command, ++$last_sequence, $body);
	return (read_pdu())[2];
}

sub bind_as { request(shift, pack 'Z* Z* Z* C C C Z*', 'bank-otp', $ENV{SMPP_PASSWORD}, '', 0x34, 0, 0, '') }

if ($action eq 'submit') {
	my $ucs2 = pack 'n*', unpack 'U*', '您的验证码是471153，5分钟内有效，请勿泄露。';
	my ($wants_receipt, $data_coding) = (1, 8);
	bind_as(BIND_TRANSMITTER);
	for my $phone (@phones) {
		my $submit = pack 'x6 Z* x5 C x C x C/a', $phone, $wants_receipt, $data_coding, $ucs2;
		print unpack('Z*', request(SUBMIT_SM, $submit)), "\n";
	}
	exit;
}

bind_as(BIND_RECEIVER);
while (1) {
	my ($command, $sequence, $body) = read_pdu();
	write_pdu($command | RESPONSE, $sequence, $command == DELIVER_SM ? "\0" : '');
	print "$1 $2\n" if $body =~ /id:(\w+) .* stat:(\w+)/;
}
