<?php
// Returns the data of the answer. Repeats the same request after a temporary failure.
function call($method, $path, $fields = null) {
    $context = stream_context_create(['http' => [
        'method' => $method,
        'header' => ['Content-Type: application/json',
            'Authorization: Basic ' . base64_encode('web:secret')],
        'content' => $fields ? json_encode($fields) : '',
        'timeout' => 15,
        'ignore_errors' => true, // return the body of an error, too
    ]]);
    for ($attempt = 1; ; $attempt++) {
        $http_response_header = [];
        $body = @file_get_contents("http://127.0.0.1:8775/api/sms/$path", false, $context);
        $answer = json_decode((string) $body);
        $headers = implode("\n", $http_response_header);
        if (isset($answer->code) && !preg_match('/^\S+ (429|5..)/', $headers)) {
            if ($answer->code === 0) return $answer->data;
            throw new RuntimeException("refused: $body", $answer->code);
        }
        $wait = preg_match('/^Retry-After: (\d+)/mi', $headers, $m) ? (int) $m[1] : $attempt;
        if ($attempt === 5 || $wait > 60) {
            throw new RuntimeException('retry later with the same ref: ' . ($body ?: 'no answer'));
        }
        sleep($wait);
    }
}

$ref = bin2hex(random_bytes(16)); // store the ref and the id with the login
$id = call('POST', 'send', [
    'phone' => $argv[1], 'ref' => $ref, 'ttl' => 300,
    'template' => 'SMS_100000001', 'params' => ['code' => (string) random_int(100000, 999999)],
])->id;
for ($i = 0; $i < 30; $i++) {
    sleep(2);
    $result = call('GET', "messages/$id")->phones[0];
    echo "$id $result->state ", $result->reason ?? '', "\n";
    if (!in_array($result->state, ['waiting', 'sent'])) break;
}
