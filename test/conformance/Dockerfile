# Stand-ins for the images of Kubernetes' conformance suite, so that it runs without a registry on the internet. Each
# stage has the name of the image that it stands for, and the programs and files that the suite expects in it.
ARG DEBIAN

FROM $DEBIAN AS glibc-dns-testing
COPY bin/coredns /

FROM glibc-dns-testing AS agnhost
COPY bin/agnhost images/agnhost/porter/localhost.* /
# The suite's scripts are written for Alpine: they call programs of BusyBox, and need more of a shell than dash has.
RUN mkdir /uploads /opt/busybox && busybox --install -s /opt/busybox && ln -sf bash /bin/sh && ln -s agnhost /agnhost-2
RUN groupadd --gid 50000 group-defined-in-image && useradd --uid 1000 --groups 50000 user-defined-in-image
ENV PATH=/usr/sbin:/usr/bin:/opt/busybox
ENTRYPOINT ["/agnhost"]
CMD ["pause"]

FROM agnhost AS nautilus
COPY images/nautilus/html /
CMD ["test-webserver"]

FROM agnhost AS kitten
COPY images/kitten/html /
# The test of image volumes recognizes the mounted image by the name of its system.
RUN rm /etc/os-release && echo 'NAME="Stand-in for Alpine Linux"' >/etc/os-release
CMD ["test-webserver"]

FROM $DEBIAN AS nginx
CMD ["nginx", "-g", "daemon off;"]

FROM $DEBIAN AS busybox-files
WORKDIR /out
RUN cp --parents /bin/busybox /bin/bash /etc/passwd /etc/group $(ldd /bin/bash | grep -o '/[^ ]*') .
# The shell of Debian's BusyBox drops variables with names such as "data-1", so `sh -c env` goes past it.
RUN printf '%s\n' '#!/bin/bash' '[[ $* == "-c env" ]] && exec env' 'exec -a /bin/sh /bin/busybox "$@"' >bin/sh && chmod +x bin/sh
RUN chroot . /bin/busybox --install -s /bin && mkdir root home var usr && mkdir -m 1777 tmp

FROM scratch AS busybox
COPY --from=busybox-files /out /
CMD ["sh"]

FROM busybox AS nonewprivs
COPY bin/nnp /bin/
RUN chmod u+s /bin/nnp
CMD ["nnp"]

FROM busybox AS sample-apiserver
COPY bin/sample-apiserver /
ENTRYPOINT ["/sample-apiserver"]

FROM busybox AS etcd
COPY bin/etcd /usr/local/bin/
