image: ""
mysql:
  cluster:
    storage:
      size: 2Gi
  databases:
    web_shop: {}
  users:
    web_shop:
      grants:
        - { schema: web_shop, privileges: [ALL] }
