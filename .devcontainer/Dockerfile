FROM docker.io/library/node:26.15.1-trixie

# A new volume takes the owner and mode of its mount point. On a Linux host, the ID of the user
# node is changed after this step. On other hosts, the checkout may appear to belong to root.
RUN install -d -o node -g node -m 1777 /workspaces/radondb-mysql/node_modules \
  && git config --system --add safe.directory /workspaces/radondb-mysql
