FROM scratch
ADD base.tar /
COPY serve.pl source /app/
CMD ["/usr/bin/perl", "/app/serve.pl"]
