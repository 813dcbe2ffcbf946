// The network interface that brokers and clients use. It is implemented with Node's sockets, and by a simulated network in tests.
export interface Endpoint {
  readonly host: string
  readonly port: number
}

export const isSameEndpoint = (one: Endpoint, other: Endpoint): boolean => one.host === other.host && one.port === other.port

export interface Network {
  /** Port 0 means any free port. Rejects with NetworkError (`address-in-use`, `not-permitted`). */
  listen(endpoint: Endpoint, onSocket: (socket: Socket) => void, tls?: ListenerTls): Promise<Listener>
  /** Resolves when connected; rejects with NetworkError (`refused`, `timeout`, `unreachable`, `not-found`). */
  connect(endpoint: Endpoint, options: ConnectOptions): Promise<Socket>
}

export interface ConnectOptions {
  readonly timeoutMs: number
  readonly tls?: TlsOptions
  readonly lendsBytes?: LendsBytes
  /** The peer's advertised address, if it is reached at another one. TLS uses this name for SNI and for hostname verification. */
  readonly advertised?: Endpoint
}

/**
 * Lets the network reuse its read buffer, which saves an allocation per read. `SocketHandlers.data` then only borrows the bytes:
 * - `until-returned`: they are valid until the handler returns, so all connections can share one buffer.
 * - `until-next`: they are valid until this connection receives more data, so each connection has a buffer of its own.
 */
export type LendsBytes = 'until-returned' | 'until-next'

export interface TlsOptions {
  /** Certificates are verified against this name instead of the host name. SNI still sends each broker's own name. */
  readonly serverName?: string
  /** Certificates to trust instead of the system's: authorities, or the broker's own. */
  readonly caPem?: string
  readonly certificatePem?: string
  readonly keyPem?: string
  readonly rejectUnauthorized?: boolean
  /** Accepts any name in a trusted certificate. */
  readonly takesAnyName?: boolean
}

/** A listener's certificate and key, and the authorities that it trusts. */
export interface ServerIdentity {
  readonly certificatePem: string
  readonly keyPem: string
  /** The authorities of client certificates; undefined means the system's. */
  readonly caPem?: string
}

export interface ListenerTls {
  readonly identity: ServerIdentity
  readonly clientCertificates: 'none' | 'requested' | 'required'
  /** TLS versions, for example `TLSv1.2`. */
  readonly versions: readonly string[]
  /** Cipher suites, by their OpenSSL or Java names. Empty means the defaults. */
  readonly ciphers: readonly string[]
  /** Whether `ssl.principal.mapping.rules` map the subject of a trusted certificate to a user. If omitted, all subjects are admitted. */
  admits?(subject: string): boolean
  /**
   * Called when a client fails to complete its handshake. `reason` is one sentence. `isSilent` is true if the client has sent too few
   * bytes to be recognized as TLS or as Kafka.
   */
  refused(peer: string, reason: string, isSilent: boolean): void
}

/** The reason for `ListenerTls.refused` if the client gave none. Healthy clients do this too. */
export const closedDuringHandshake =
  "the client ended the connection during the TLS handshake: it may not trust this broker's certificate, or not speak TLS"
/** The reason for a flood of connections that send nothing. */
export const manySilentConnections = 'many connections were opened and never began to sign in'
/** The reason for a client that sends an HTTP request, with or without TLS. */
export const speaksHttp = 'the client speaks HTTP, and this listener speaks the Kafka protocol'

export interface Listener {
  readonly port: number
  /** New connections get this identity; open ones keep theirs. Throws NetworkError `tls` when it cannot be used. */
  renew?(identity: ServerIdentity): void
  /** Stops accepting; open sockets stay. */
  close(): Promise<void>
}

/** What a listener knows about the address that its client has used. */
export interface Dialled {
  /** The name that the client asked for (SNI), if any. */
  readonly serverName: string | undefined
  /** The address of this machine at which the connection arrived. */
  readonly localAddress: string
}

/**
 * A byte stream. Handlers are set once, before the first data can arrive (synchronously after `listen`'s callback or after
 * `connect` resolved).
 */
export interface Socket {
  readonly remoteAddress: string
  /** The subject of the client's certificate as text (RFC 2253); undefined without one. */
  readonly peerSubject?: string | undefined
  /** Only for sockets that a listener with TLS has accepted. */
  readonly dialled?: Dialled
  /** The port at this end, where the network has one. */
  readonly localPort?: number | undefined
  /**
   * Whether the peer belongs to the same test cluster, as its brokers and its schema registry do. ACLs, quotas and connection limits do
   * not apply to such a connection. This is only known for accepted sockets, once bytes have arrived.
   */
  isInternal?(): boolean
  setHandlers(handlers: SocketHandlers): void
  /**
   * Queues chunks in order, with as few system calls as possible. Returns false if the send buffer is full; the caller should then wait
   * for `drained`. `sent` is called as soon as the memory of the chunks may be reused. After a failure, it may never be called.
   */
  write(chunks: readonly Uint8Array[], sent?: (chunks: readonly Uint8Array[]) => void): boolean
  bufferedBytes(): number
  pause(): void
  resume(): void
  /** Sends the queued chunks, then closes. */
  end(): void
  /** Closes now. */
  destroy(): void
  /** Closes now with a TCP reset. Where that is not possible, as with TLS, it acts like `destroy`. */
  reset?(): void
}

export interface SocketHandlers {
  /** For accepted connections: promises that `data` does not keep its bytes after it returns, like `until-returned` in `LendsBytes`. */
  readonly borrowsBytes?: boolean
  /** The bytes belong to the receiver, unless it agreed to borrow them, here or in its ConnectOptions. */
  data(bytes: Uint8Array): void
  drained(): void
  /** Called once, as the last event, with the reason if the peer or the system broke the connection. */
  closed(error?: NetworkError): void
}

export type NetworkErrorKind =
  | 'address-in-use'
  | 'not-permitted'
  | 'refused'
  | 'timeout'
  | 'unreachable'
  | 'not-found'
  | 'reset'
  | 'tls'

interface NetworkErrorOptions {
  readonly isAboutCertificate?: boolean
  readonly hint?: string | undefined
}

export class NetworkError extends Error {
  override readonly name = 'NetworkError'
  readonly kind: NetworkErrorKind
  /** The message without the kind. */
  readonly detail: string
  /** True if a certificate, of either side, made the TLS handshake fail. */
  readonly isAboutCertificate: boolean
  /** A possible fix. `detail` includes it, so this is for messages that replace `detail`. */
  readonly hint: string | undefined
  constructor(kind: NetworkErrorKind, detail: string, { isAboutCertificate = false, hint }: NetworkErrorOptions = {}) {
    super(`${kind}: ${detail}`)
    this.kind = kind
    this.detail = detail
    this.isAboutCertificate = isAboutCertificate
    this.hint = hint
  }
}

export const appendHint = (text: string, hint: string | undefined): string => (hint === undefined ? text : `${text}. ${hint}`)

/** The `remoteAddress` of a socket without its port. An IPv4-mapped address, `::ffff:1.2.3.4`, becomes `1.2.3.4`. */
export const ipOf = (remoteAddress: string): string =>
  remoteAddress.slice(0, remoteAddress.lastIndexOf(':')).replace(/^::ffff:/i, '')
