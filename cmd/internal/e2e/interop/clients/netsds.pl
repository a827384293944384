# Sends one SMS with NetSDS::Kannel, and prints the answer or the error.
# Arguments: URL PASSWORD NUMBERS CODING CHARSET TEXT_IN_HEXADECIMAL
use strict;
use NetSDS::Kannel;

my ($url, $password, $to, $coding, $charset, $hex) = @ARGV;
my $kannel = NetSDS::Kannel->new(sendsms_url => $url, sendsms_user => 'interop', sendsms_passwd => $password, default_smsc => 'bridge');
my $answer = $kannel->send(from => '10690', to => $to, coding => $coding, charset => $charset, text => pack('H*', $hex));
print $answer // 'HTTP ' . substr($kannel->errstr, 0, 3);
