export const etcdPki = '/etc/kubernetes/pki/etcd';

/** Command that asks the control-plane Machine's own etcd member, with that Machine's certificate. */
export const etcdctl = `etcdctl --endpoints=https://127.0.0.1:2379 --cacert=${etcdPki}/ca.crt --cert=${etcdPki}/server.crt --key=${etcdPki}/server.key`;
