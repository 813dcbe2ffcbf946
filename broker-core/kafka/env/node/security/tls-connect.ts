// Opens TLS connections for clients, caches their secure contexts, and explains to the user why a certificate was rejected.
import { X509Certificate } from 'node:crypto'
import * as net from 'node:net'
import * as tls from 'node:tls'
import type { DetailedPeerCertificate } from 'node:tls'
import { type Endpoint, NetworkError, type TlsOptions } from '../../network.ts'
import { readTrustedCertificates, systemTrust } from './trusted-certificates.ts'

/** How long the system's trusted certificates are cached. */
const trustMaxAgeMs = 600_000
/** After a rejected certificate, a cache older than this is dropped, since the user may just have added the missing authority. */
const trustMinAgeMs = 5_000

/** The operating system's trusted certificates, and a context that trusts them. */
type SystemTrust = {
  readonly readAtMs: number
  readonly context: Promise<tls.SecureContext>
  readonly certificates: Promise<readonly string[]>
}
let cachedTrust: SystemTrust | undefined

/**
 * Creating a context parses all trusted certificates, so it is cached for as long as the client's options object exists. `trust` is the
 * system's trust from which the context was made, if any. When that has been read again, the context is created again too.
 */
const contextByOptions = new WeakMap<
  TlsOptions,
  { readonly trust: SystemTrust | undefined; readonly context: Promise<tls.SecureContext> }
>()

function dropSystemTrustUnlessFresh(): void {
  if (cachedTrust !== undefined && performance.now() - cachedTrust.readAtMs > trustMinAgeMs) cachedTrust = undefined
}

function getSystemTrust(): SystemTrust {
  if (cachedTrust !== undefined && performance.now() - cachedTrust.readAtMs < trustMaxAgeMs) return cachedTrust
  const certificates = readTrustedCertificates(systemTrust)
  const context = certificates.then(ca => tls.createSecureContext({ ca: [...ca] }))
  cachedTrust = { readAtMs: performance.now(), certificates, context }
  return cachedTrust
}

/** Returns the context with the trusted certificates and the client's key. Rejects with NetworkError if any of them cannot be used. */
export async function secureContextOf(options: TlsOptions): Promise<tls.SecureContext> {
  // The system's certificates are not needed if the connection has its own trusted ones, or does not verify the broker at all.
  const needsSystemTrust = options.caPem === undefined && options.rejectUnauthorized !== false
  const requiredTrust = needsSystemTrust ? getSystemTrust() : undefined
  const cached = contextByOptions.get(options)
  if (cached !== undefined && cached.trust === requiredTrust) return cached.context
  const context = createContext(options, requiredTrust)
  contextByOptions.set(options, { trust: requiredTrust, context })
  return context
}

async function createContext(options: TlsOptions, trust: SystemTrust | undefined): Promise<tls.SecureContext> {
  const { caPem, certificatePem, keyPem } = options
  // Clients that use the system's trust and have no certificate of their own can all share one context.
  if (trust !== undefined && certificatePem === undefined && keyPem === undefined) return trust.context
  if (caPem !== undefined && !isCertificate(caPem))
    throw createCertificateError('the trusted certificates of this connection cannot be read: they must be PEM text')
  const ca = caPem ?? (trust === undefined ? undefined : [...(await trust.certificates)])
  try {
    return tls.createSecureContext({
      ...(ca === undefined ? {} : { ca }),
      ...(certificatePem === undefined ? {} : { cert: certificatePem }),
      ...(keyPem === undefined ? {} : { key: keyPem }),
      // As with Java's trust stores, any given certificate is trusted: a root CA's, an intermediate CA's, or the broker's own.
      allowPartialTrustChain: true,
    })
  } catch (error) {
    throw createCertificateError(
      `a certificate or the private key of this connection cannot be used: ${(error as Error).message}`,
    )
  }
}

/** This check is needed because Node's TLS silently ignores a text without any certificate. */
function isCertificate(pem: string): boolean {
  try {
    return new X509Certificate(pem).raw.length > 0
  } catch {
    return false
  }
}

/**
 * Returns the SNI names to try in turn. The broker's host comes first, because a proxy may route by it. `serverName`, the name in its
 * certificate, helps if the host is an IP address or a tunnel. SNI allows no IP addresses; `[undefined]` means one try without a name.
 */
export function namesToAskFor(host: string, serverName: string | undefined): readonly (string | undefined)[] {
  const names = [host, serverName].filter(name => name !== undefined && net.isIP(name) === 0)
  return names.length === 0 ? [undefined] : [...new Set(names)]
}

/** A socket whose handshake ends with `secureConnect`; then `failureOf` says whether the broker can be trusted. */
export interface TlsAttempt {
  readonly socket: tls.TLSSocket
  readonly failureOf: () => NetworkError | undefined
}

/** Starts a handshake. `openTransport` returns the options of `tls.connect` that choose the transport: an address, or an open socket. */
export async function startTls(
  { host, port }: Endpoint,
  options: TlsOptions,
  sniName: string | undefined,
  openTransport: () => Promise<object>,
): Promise<TlsAttempt> {
  // The name that the broker's certificate must have. It need not be the one that is sent with SNI.
  const expected = options.serverName ?? host
  // Create the context first, so that no transport is left open if a certificate cannot be used.
  const secureContext = await secureContextOf(options)
  const socket = tls.connect({
    ...(await openTransport()),
    secureContext,
    // `failureOf` does the rejecting instead, while the certificate is still available to explain the problem.
    rejectUnauthorized: false,
    checkServerIdentity: (_name, certificate) =>
      options.takesAnyName === true ? undefined : tls.checkServerIdentity(expected, certificate),
    ...(sniName === undefined ? {} : { servername: sniName }),
  })
  return {
    socket,
    failureOf() {
      if (socket.authorized || options.rejectUnauthorized === false) return undefined
      dropSystemTrustUnlessFresh()
      return createRejectionError(String(socket.authorizationError), socket.getPeerCertificate(true), {
        address: `${host}:${port}`,
        expected,
      })
    },
  }
}

const createCertificateError = (detail: string) => new NetworkError('tls', detail, { isAboutCertificate: true })

const namesShownMax = 5

/** Says why a broker's certificate was rejected, and what to do about it. */
function createRejectionError(
  code: string,
  certificate: DetailedPeerCertificate,
  { address, expected, nowMs = Date.now() }: { readonly address: string; readonly expected: string; readonly nowMs?: number },
): NetworkError {
  return createCertificateError(`${address}: ${explainRejection(code, certificate, expected, nowMs)}`)
}

function explainRejection(code: string, certificate: DetailedPeerCertificate, expected: string, nowMs: number): string {
  const chain = listChain(certificate)
  switch (code) {
    case 'CERT_HAS_EXPIRED': {
      const expired = chain.find(it => Date.parse(it.valid_to) < nowMs) ?? certificate
      return `${describeCertificate(expired, certificate)} expired on ${formatDay(expired.valid_to)}`
    }
    case 'CERT_NOT_YET_VALID': {
      const early = chain.find(it => Date.parse(it.valid_from) > nowMs) ?? certificate
      return `${describeCertificate(early, certificate)} is not valid before ${formatDay(early.valid_from)}; is the clock of this computer right?`
    }
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return `the certificate is for ${formatHostNames(certificate)}, not for ${expected}. If that is the right broker, give the name in the certificate as server name`
    case 'DEPTH_ZERO_SELF_SIGNED_CERT':
      return `the certificate is not trusted: the broker signed it itself. Give this certificate as a trusted one (subject ${formatDistinguishedName(certificate.subject)})`
    case 'SELF_SIGNED_CERT_IN_CHAIN':
    case 'UNABLE_TO_GET_ISSUER_CERT':
    case 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY':
    case 'UNABLE_TO_VERIFY_LEAF_SIGNATURE':
      return `the certificate is not trusted: it was issued by ${formatDistinguishedName(chain.at(-1)?.issuer)}, which is not among the trusted authorities. Give that authority's certificate as a trusted one`
    case 'CERT_REVOKED':
      return 'the certificate was revoked by its authority'
    default:
      return `the certificate is not accepted: ${code}`
  }
}

/** Lists the chain from the broker's own certificate up. A self-signed certificate is its own issuer, which ends the chain. */
function listChain(certificate: DetailedPeerCertificate): readonly DetailedPeerCertificate[] {
  const chain: DetailedPeerCertificate[] = []
  for (let next: DetailedPeerCertificate | undefined = certificate; next !== undefined; next = next.issuerCertificate) {
    if (chain.includes(next)) break
    chain.push(next)
  }
  return chain
}

const describeCertificate = (certificate: DetailedPeerCertificate, brokerCertificate: DetailedPeerCertificate): string =>
  certificate === brokerCertificate
    ? 'the certificate'
    : `the certificate of its authority ${formatDistinguishedName(certificate.subject)}`

const formatDay = (text: string): string => new Date(text).toISOString().slice(0, 10)

type DistinguishedName = DetailedPeerCertificate['subject'] | undefined

const formatDistinguishedName = (names: DistinguishedName): string =>
  String(names?.CN ?? names?.O ?? names?.OU ?? 'an authority without a name')

/** Lists the certificate's subject alternative names, which Node gives as `DNS:kafka, IP Address:10.0.0.1`. */
function formatHostNames({ subjectaltname, subject }: DetailedPeerCertificate): string {
  const names = (subjectaltname ?? '').split(', ').flatMap(entry => /^(?:DNS|IP Address):(.+)$/.exec(entry)?.[1] ?? [])
  if (names.length === 0) return formatDistinguishedName(subject)
  const more = names.length - namesShownMax
  return more > 0 ? `${names.slice(0, namesShownMax).join(', ')} and ${more} more names` : names.join(', ')
}
