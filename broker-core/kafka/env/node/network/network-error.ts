import { appendHint, NetworkError, type NetworkErrorKind } from '../../network.ts'
import { systemCodeOf } from '../disk/disk-error.ts'
import { findLocalNetworkHint } from './local-network.ts'

const kindsByCode: Readonly<Record<string, NetworkErrorKind>> = {
  EADDRINUSE: 'address-in-use',
  EACCES: 'not-permitted',
  EPERM: 'not-permitted',
  ECONNREFUSED: 'refused',
  ETIMEDOUT: 'timeout',
  EHOSTUNREACH: 'unreachable',
  ENETUNREACH: 'unreachable',
  EADDRNOTAVAIL: 'unreachable',
  ENOTFOUND: 'not-found',
  EAI_AGAIN: 'not-found',
  ECONNRESET: 'reset',
  EPIPE: 'reset',
  ECONNABORTED: 'reset',
}

const isTlsCode = (code: string): boolean =>
  /^(ERR_TLS|ERR_SSL|CERT_|SELF_SIGNED|DEPTH_ZERO|UNABLE_TO_|HOSTNAME_MISMATCH|EPROTO)/.test(code)

const explain = (pattern: RegExp, sentence: string) => ({ pattern, sentence })

/** Electron's BoringSSL checks the key usage even if certificates are not verified. Node's OpenSSL does not check it. */
const keyUsageCode = 'ERR_SSL_KEY_USAGE_BIT_INCORRECT'
const keyUsageText =
  'the server certificate lacks the key usage digitalSignature, which the app requires even if verification is off: reissue the certificate with that usage, or run Brokerbench from its npm package'

/** Messages for the user, by the error codes of the TLS library (OpenSSL or BoringSSL). */
const tlsExplanations = [
  explain(
    /CERTIFICATE_REQUIRED|ALERT_HANDSHAKE_FAILURE/,
    'the broker asks for a client certificate, and this connection has none that it takes',
  ),
  explain(
    /ALERT_(BAD_CERTIFICATE|UNSUPPORTED_CERTIFICATE|CERTIFICATE_|UNKNOWN_CA|ACCESS_DENIED)/,
    'the broker does not accept the client certificate of this connection, or misses one',
  ),
  explain(
    /WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|HTTP_REQUEST|INVALID_RECORD|UNEXPECTED_MESSAGE/,
    'the answer is not TLS: this port speaks plain text, so choose a security protocol without TLS',
  ),
  explain(
    /PROTOCOL_VERSION|UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW/,
    'the broker speaks only TLS versions before 1.2, which are no longer safe',
  ),
  explain(/UNRECOGNIZED_NAME/, 'no broker is known by this name there'),
]

/** Converts a Node.js error to a platform-independent NetworkError. If several addresses were tried, the first one's error is used. */
export function networkError(error: unknown): NetworkError {
  if (error instanceof AggregateError && error.errors.length > 0) return networkError(error.errors[0])
  const code = systemCodeOf(error) ?? ''
  if (code === keyUsageCode) return new NetworkError('tls', keyUsageText, { isAboutCertificate: true })
  const kind = kindsByCode[code] ?? (isTlsCode(code) ? 'tls' : 'reset')
  const sentence = kind === 'tls' ? tlsExplanations.find(it => it.pattern.test(code))?.sentence : undefined
  const isAboutCertificate = /CERT|UNKNOWN_CA|UNABLE_TO_|ALERT_(HANDSHAKE_FAILURE|ACCESS_DENIED)/.test(code)
  const detail = sentence ?? (error instanceof Error ? error.message.trim() : String(error))
  const hint = code === 'EHOSTUNREACH' ? findLocalNetworkHint((error as { readonly address?: string }).address ?? '') : undefined
  return new NetworkError(kind, appendHint(detail, hint), { isAboutCertificate, hint })
}

/**
 * For the error of a socket that a library has opened: explains a failure that a rule of macOS or Electron may have caused, and that
 * other clients therefore do not have. Returns undefined for any other error.
 */
export function explainPlatformError(error: unknown): string | undefined {
  const { detail, hint } = networkError(error)
  return hint !== undefined || detail === keyUsageText ? detail : undefined
}
