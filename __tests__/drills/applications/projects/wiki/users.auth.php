# <?php exit() ?>
# DokuWiki adds a line for each user who registers: as-shipped
