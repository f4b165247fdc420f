# The drill adds debian.tar.gz and usr/ to this folder, so that the build needs no registry.
FROM scratch
ADD debian.tar.gz /
COPY usr /usr
ENV PATH=/usr/lib/postgresql/15/bin:/usr/local/bin:/usr/bin:/bin
USER app
EXPOSE 8000
CMD ["socat", "TCP-LISTEN:8000,fork,reuseaddr", "EXEC:answer"]
