FROM scratch
ADD busybox.tar /
COPY app /app
