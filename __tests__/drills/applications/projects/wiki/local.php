<?php
$conf['title'] = 'release-1';
$conf['useacl'] = 1;
$conf['autopasswd'] = 0;
$conf['updatecheck'] = 0;
$conf['dnslookups'] = 0;
