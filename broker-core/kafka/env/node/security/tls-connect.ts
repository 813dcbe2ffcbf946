import { X509Certificate } from 'node:crypto'
import * as net from 'node:net'
import * as tls from 'node:tls'
import type { DetailedPeerCertificate } from 'node:tls'
import { type Endpoint, NetworkError, type TlsOptions } from '../../network.ts'
import { readTrustedCertificates, systemTrust } from './trusted-certificates.ts'

/** How long the system's certificates are kept in memory. After a failure they are read again, since one may have been added. */
const trustMaxAgeMs = 600_000
const trustMinAgeMs = 5_000

type Trust = {
  readonly readAtMs: number
  readonly context: Promise<tls.SecureContext>
  readonly certificates: Promise<readonly string[]>
}
let trust: Trust | undefined

/** Creating a context parses all authorities, so it is kept as long as the options of its client. */
const contexts = new WeakMap<TlsOptions, { readonly trust: Trust | undefined; readonly context: Promise<tls.SecureContext> }>()

function systemTrustNow(): Trust {
  if (trust !== undefined && performance.now() - trust.readAtMs < trustMaxAgeMs) return trust
  const certificates = readTrustedCertificates(systemTrust)
  const context = certificates.then(ca => tls.createSecureContext({ ca: [...ca] }))
  trust = { readAtMs: performance.now(), certificates, context }
  return trust
}

/** Trust and keys for any TLS connection. Rejects with NetworkError when a certificate or key cannot be used. */
export async function secureContextOf(options: TlsOptions): Promise<tls.SecureContext> {
  const needsSystem = options.caPem === undefined && options.rejectUnauthorized !== false
  const current = needsSystem ? systemTrustNow() : undefined
  const known = contexts.get(options)
  if (known !== undefined && known.trust === current) return known.context
  const context = newContext(options, current)
  contexts.set(options, { trust: current, context })
  return context
}

async function newContext(options: TlsOptions, system: Trust | undefined): Promise<tls.SecureContext> {
  const { caPem, certificatePem, keyPem } = options
  if (system !== undefined && certificatePem === undefined && keyPem === undefined) return system.context
  if (caPem !== undefined && !isCertificate(caPem))
    throw certificateError('the trusted certificates of this connection cannot be read: they must be PEM text')
  const ca = caPem ?? (system === undefined ? undefined : [...(await system.certificates)])
  try {
    return tls.createSecureContext({
      ...(ca === undefined ? {} : { ca }),
      ...(certificatePem === undefined ? {} : { cert: certificatePem }),
      ...(keyPem === undefined ? {} : { key: keyPem }),
      // As with Java's trust stores, any given certificate is trusted: of an authority, of an intermediate one, or the broker's
      // own.
      allowPartialTrustChain: true,
    })
  } catch (error) {
    throw certificateError(`a certificate or the private key of this connection cannot be used: ${(error as Error).message}`)
  }
}

/** TLS itself would ignore a text without any certificate. */
function isCertificate(pem: string): boolean {
  try {
    return new X509Certificate(pem).raw.length > 0
  } catch {
    return false
  }
}

/**
 * Server names to send, in turn. First the broker's own, since a proxy may choose it by that. The name in its certificates is for
 * addresses without a name, and for tunnels, where the other end knows only that one.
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

export async function startTls(
  { host, port }: Endpoint,
  options: TlsOptions,
  name: string | undefined,
  carrier: () => Promise<object>,
): Promise<TlsAttempt> {
  const expected = options.serverName ?? host
  // First, so that no stream is open if a certificate cannot be used.
  const secureContext = await secureContextOf(options)
  const socket = tls.connect({
    ...(await carrier()),
    secureContext,
    // Checked below, where the certificate is still available to explain the problem.
    rejectUnauthorized: false,
    checkServerIdentity: (_name, certificate) =>
      options.takesAnyName === true ? undefined : tls.checkServerIdentity(expected, certificate),
    ...(name === undefined ? {} : { servername: name }),
  })
  return {
    socket,
    failureOf() {
      if (socket.authorized || options.rejectUnauthorized === false) return undefined
      if (trust !== undefined && performance.now() - trust.readAtMs > trustMinAgeMs) trust = undefined
      return certificateFailure(String(socket.authorizationError), socket.getPeerCertificate(true), {
        address: `${host}:${port}`,
        expected,
      })
    },
  }
}

const certificateError = (detail: string) => new NetworkError('tls', detail, { isAboutCertificate: true })

const namesShownMax = 5

/** The reason why a broker's certificate is refused, and what to do about it. */
function certificateFailure(
  code: string,
  certificate: DetailedPeerCertificate,
  { address, expected, nowMs = Date.now() }: { readonly address: string; readonly expected: string; readonly nowMs?: number },
): NetworkError {
  return certificateError(`${address}: ${sentence(code, certificate, expected, nowMs)}`)
}

function sentence(code: string, certificate: DetailedPeerCertificate, expected: string, nowMs: number): string {
  const chain = chainOf(certificate)
  switch (code) {
    case 'CERT_HAS_EXPIRED': {
      const expired = chain.find(it => Date.parse(it.valid_to) < nowMs) ?? certificate
      return `${whose(expired, certificate)} expired on ${dayOf(expired.valid_to)}`
    }
    case 'CERT_NOT_YET_VALID': {
      const early = chain.find(it => Date.parse(it.valid_from) > nowMs) ?? certificate
      return `${whose(early, certificate)} is not valid before ${dayOf(early.valid_from)}; is the clock of this computer right?`
    }
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return `the certificate is for ${namesOf(certificate)}, not for ${expected}. If that is the right broker, give the name in the certificate as server name`
    case 'DEPTH_ZERO_SELF_SIGNED_CERT':
      return `the certificate is not trusted: the broker signed it itself. Give this certificate as a trusted one (subject ${nameOf(certificate.subject)})`
    case 'SELF_SIGNED_CERT_IN_CHAIN':
    case 'UNABLE_TO_GET_ISSUER_CERT':
    case 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY':
    case 'UNABLE_TO_VERIFY_LEAF_SIGNATURE':
      return `the certificate is not trusted: it was issued by ${nameOf(chain.at(-1)?.issuer)}, which is not among the trusted authorities. Give that authority's certificate as a trusted one`
    case 'CERT_REVOKED':
      return 'the certificate was revoked by its authority'
    default:
      return `the certificate is not accepted: ${code}`
  }
}

/** From the broker's own certificate to the last one that it sent. */
function chainOf(certificate: DetailedPeerCertificate): readonly DetailedPeerCertificate[] {
  const chain: DetailedPeerCertificate[] = []
  for (let next: DetailedPeerCertificate | undefined = certificate; next !== undefined; next = next.issuerCertificate) {
    if (chain.includes(next)) break
    chain.push(next)
  }
  return chain
}

const whose = (one: DetailedPeerCertificate, own: DetailedPeerCertificate): string =>
  one === own ? 'the certificate' : `the certificate of its authority ${nameOf(one.subject)}`

const dayOf = (text: string): string => new Date(text).toISOString().slice(0, 10)

type Names = DetailedPeerCertificate['subject'] | undefined

const nameOf = (names: Names): string => String(names?.CN ?? names?.O ?? names?.OU ?? 'an authority without a name')

function namesOf({ subjectaltname, subject }: DetailedPeerCertificate): string {
  const names = (subjectaltname ?? '').split(', ').flatMap(entry => /^(?:DNS|IP Address):(.+)$/.exec(entry)?.[1] ?? [])
  if (names.length === 0) return nameOf(subject)
  const more = names.length - namesShownMax
  return more > 0 ? `${names.slice(0, namesShownMax).join(', ')} and ${more} more names` : names.join(', ')
}
