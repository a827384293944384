# Starts up to 20 binds a second until the file "stop" exists. It prints one result for each: ok, refused,
# cut or the command_status. It uses only perl-base, which every Debian system has.
use strict;
use warnings;
use IO::Socket::INET;

my $body = pack 'Z* Z* Z* C C C Z*', 'bank-otp', $ENV{SMPP_PASSWORD}, '', 0x34, 0, 0, '';
my $bind = pack('N4', 16 + length $body, 2, 0, 1) . $body;
my @waiting;
$SIG{PIPE} = 'IGNORE';
$| = 1;

# finished prints the result and returns true if the node has answered or closed the connection.
sub finished {
	my ($socket) = @_;
	my $n = sysread $socket, my $response, 256;
	return 0 if !defined $n && $!{EAGAIN};
	my $status = $n && unpack 'x8 N', $response;
	print !$n ? "cut\n" : $status ? "status $status\n" : "ok\n";
	return 1;
}

while (!-e 'stop' || @waiting) {
	# Slow down while binds wait. An emulated processor could not answer hundreds within bind_timeout.
	select undef, undef, undef, 0.05 * (1 + @waiting);
	@waiting = grep { !finished($_) } @waiting;
	next if -e 'stop';
	my $socket = IO::Socket::INET->new('127.0.0.1:2775') or do { print "refused: $!\n"; next };
	syswrite $socket, $bind;
	$socket->blocking(0);
	push @waiting, $socket;
}
