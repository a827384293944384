# Plays a DingTalk robot on 127.0.0.1:18090. It accepts a post whose access_token begins with "valid", and prints
# that token. Like DingTalk, it refuses any other post with the HTTP status 200 and an error code.
use strict;
use warnings;
use IO::Socket::INET;

my $listener = IO::Socket::INET->new(LocalAddr => '127.0.0.1:18090', Listen => 8, ReuseAddr => 1) or die "listen: $!";
$SIG{PIPE} = 'IGNORE';
$| = 1;
print "listens\n";

while (my $socket = $listener->accept) {
	my $head = do { local $/ = "\r\n\r\n"; <$socket> } // next;
	my ($length) = $head =~ /^Content-Length: (\d+)/mi;
	read $socket, my $body, $length // 0;
	my ($token) = $head =~ /access_token=(valid[\w-]*)/;
	print "$token\n" if $token;
	my $response = $token ? '{"errcode":0,"errmsg":"ok"}' : '{"errcode":300005,"errmsg":"token is not exist"}';
	print $socket "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: ", length $response, "\r\n\r\n$response";
}
