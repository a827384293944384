<?php
$key = base64_decode(substr((string) getenv('KEY'), strlen('whsec_')));
if (!$key) {
    http_response_code(500);
    throw new RuntimeException('set the environment variable KEY');
}
$id = $_SERVER['HTTP_WEBHOOK_ID'] ?? '';
$sent = (int) ($_SERVER['HTTP_WEBHOOK_TIMESTAMP'] ?? 0);
$body = file_get_contents('php://input');
$want = 'v1,' . base64_encode(hash_hmac('sha256', "$id.$sent.$body", $key, true));
$valid = false;
foreach (explode(' ', $_SERVER['HTTP_WEBHOOK_SIGNATURE'] ?? '') as $signature) {
    if (hash_equals($want, $signature) && abs(time() - $sent) <= 300) $valid = true;
}
if ($valid) error_log("$id $body"); // store the event here
http_response_code($valid ? 204 : 401);
