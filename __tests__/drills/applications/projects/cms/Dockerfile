# The drill builds this base, and adds the files of `wagtail start mysite` to this folder.
FROM localhost/wagtail
WORKDIR /app
COPY --chown=app:app . .
USER app
EXPOSE 8000
