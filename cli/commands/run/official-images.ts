/**
 * Well-known official images of Docker Hub, whose names have no slash. `run` must not take them for typos.
 *
 * An image that is missing here needs its tag if a service has a similar name.
 */
export const OFFICIAL_IMAGES: readonly string[] = `
  adminer aerospike almalinux alpine alt amazoncorretto amazonlinux arangodb archlinux bash buildpack-deps busybox caddy
  cassandra centos chronograf cirros clickhouse clojure composer consul couchbase couchdb crate dart debian docker drupal
  eclipse-mosquitto eclipse-temurin elixir emqx erlang fedora flink fluentd gcc ghost golang gradle groovy haproxy haskell
  haxe hello-world hitch httpd influxdb irssi jetty joomla jruby julia kapacitor kong liquibase mariadb matomo maven
  mediawiki memcached mongo mongo-express mono mysql nats neo4j nextcloud nginx node odoo openjdk orientdb percona perl
  photon php phpmyadmin postgres pypy python r-base rabbitmq redis redmine registry rethinkdb ros ruby rust solr sonarqube
  spark storm swift swipl telegraf tomcat tomee traefik ubuntu unit varnish vault wordpress xwiki znc zookeeper`
  .trim()
  .split(/\s+/);
