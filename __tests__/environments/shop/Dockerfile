FROM scratch
ADD busybox.tar /
COPY index.html /site/
