<?php
add_action('wp_footer', fn() => print 'release-1');
