const hostLabels = (name: string) => ({
  address: name === 'SSH' ? 'SSH server' : name,
  username: `${name} user`,
  signIn: `${name} authentication`,
  keyFile: `${name} key file`,
  password: `${name} password`,
  passphrase: `${name} passphrase`,
})

/** UI text for tunnels and address mappings, and for the fixes that the connection test suggests. */
export const tunnelTexts = {
  open: 'Behind Docker, SSH, a proxy or Kubernetes',
  tunnel: 'Tunnel',
  tunnels: [
    { value: 'none', label: 'No tunnel', hint: 'connect directly' },
    { value: 'openssh', label: 'OpenSSH', hint: 'your ssh command and ~/.ssh/config' },
    { value: 'ssh', label: 'SSH', hint: 'built in, with a stored password or passphrase' },
    { value: 'socks', label: 'SOCKS5 proxy', hint: 'the proxy resolves host names' },
    { value: 'kubectl', label: 'kubectl port-forward', hint: 'one per broker' },
  ],
  mappings: 'Address mappings',
  mappingsPlaceholder: 'kafka:9092=localhost:29092',
  mappingsHint: 'ADVERTISED=REACHABLE, one per line. Certificates are still checked against the advertised name.',
  mappingError: (text: string) => `${text} is not ADVERTISED=REACHABLE, such as kafka:9092=localhost:29092.`,
  tooManyMappings: (max: number) => `The limit is ${max} mappings.`,
  addressError: 'Enter a host, or host:port.',
  userMissing: 'Enter the user.',
  keyFileMissing: 'Enter the path of the private key.',

  destination: 'SSH destination',
  destinationPlaceholder: 'bastion',
  destinationHint: 'A host alias from ~/.ssh/config, user@host, or ssh://user@host:port. It must work without a prompt.',
  destinationError: 'Enter a host alias, user@host, or ssh://user@host:port. Options belong in ~/.ssh/config.',

  server: hostLabels('SSH'),
  jump: hostLabels('Jump host'),
  signIns: [
    { value: 'agent', label: 'SSH agent', hint: 'SSH_AUTH_SOCK' },
    { value: 'key', label: 'Key file' },
    { value: 'password', label: 'Password' },
  ],
  keyFilePlaceholder: '~/.ssh/id_ed25519',
  none: 'none',
  knownHosts: 'Known hosts',
  knownHostsPlaceholder: '~/.ssh/known_hosts',
  accepted: 'Accepted host key',
  forgetKey: 'Forget key',

  socks: { address: 'SOCKS proxy', username: 'SOCKS user', password: 'SOCKS password' },

  context: 'Context',
  contextPlaceholder: 'kubectl’s current context',
  namespace: 'Namespace',
  namespacePlaceholder: 'for names without one',
  namespaceError: 'Use lowercase letters, digits and hyphens.',
  kubectlHint: 'Enter the bootstrap servers by their names inside Kubernetes, such as kafka.shop.svc:9092.',

  offer: {
    hostKey: 'Accept this key only if the host’s administrator confirms its fingerprint:',
    accept: 'Accept the key',
    mappings: 'These brokers are reachable at other addresses, with matching cluster and node IDs:',
    mapAndOpen: 'Apply mappings and open topics',
  },
} as const
