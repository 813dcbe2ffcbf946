// MIT Kerberos, Heimdal, their programs and Windows report the same few problems in different ways. This file gives each one message.

export type KerberosProblem =
  | 'no-ticket'
  | 'ticket-expired'
  | 'clock-skew'
  | 'unknown-service'
  | 'kdc-unreachable'
  | 'unknown-realm'
  | 'keytab-rejected'
  | 'keytab-entry-missing'

/** A failure as the library or a program reported it. */
export class KerberosError extends Error {
  override readonly name = 'KerberosError'
  readonly problem: KerberosProblem | undefined

  /** `codes` are the library's status codes, most specific first. A program such as kinit reports only a message. */
  constructor(message: string, codes: readonly number[] = []) {
    super(message)
    // `>>> 0` makes a code unsigned, as it is in `signatures`.
    const byCode = codes.map(code => signatures.find(it => it.codes.includes(code >>> 0))).find(it => it !== undefined)
    this.problem = (byCode ?? signatures.find(it => it.text.test(message)))?.problem
  }
}

/** Returns the status code of the error with this index in krb5_err.et. The first 128 are the protocol's (RFC 4120, section 7.5.9). */
const krb5 = (index: number): number => (-1_765_328_384 + index) >>> 0
/** Major status codes of GSS-API (RFC 2744). */
export const gssStatus = { noCredentials: 7 << 16, credentialsExpired: 11 << 16 }
/** Status codes of Windows' SSPI. */
const sspi = {
  targetUnknown: 0x8009_0303,
  noCredentials: 0x8009_030e,
  noAuthority: 0x8009_0311,
  contextExpired: 0x8009_0317,
  timeSkew: 0x8009_0324,
}

/** How each problem is recognized: by one of its status codes, or else by its message. The first entry that matches wins. */
const signatures: readonly { readonly problem: KerberosProblem; readonly codes: readonly number[]; readonly text: RegExp }[] = [
  { problem: 'clock-skew', codes: [krb5(33), krb5(37), krb5(148), sspi.timeSkew], text: /clock skew|time skew|not yet valid/i },
  {
    problem: 'ticket-expired',
    codes: [krb5(32), gssStatus.credentialsExpired, sspi.contextExpired],
    text: /ticket (has )?expired/i,
  },
  {
    problem: 'unknown-service',
    codes: [krb5(7), sspi.targetUnknown],
    text: /server .*(not found in kerberos database|unknown)|LOOKING_UP_SERVER/i,
  },
  {
    problem: 'kdc-unreachable',
    codes: [krb5(156), krb5(220), sspi.noAuthority],
    text: /cannot contact any kdc|unable to reach any kdc|cannot resolve network address|did not finish/i,
  },
  { problem: 'unknown-realm', codes: [krb5(154), krb5(224)], text: /cannot find kdc|does not specify default realm/i },
  { problem: 'keytab-entry-missing', codes: [], text: /no suitable keys|key table entry not found|failed to find .* in keytab/i },
  {
    problem: 'keytab-rejected',
    codes: [],
    text: /client .*(not found in kerberos database|unknown)|preauthentication failed|password incorrect|integrity check failed|revoked|(password|database) has expired/i,
  },
  {
    problem: 'no-ticket',
    codes: [krb5(141), krb5(195), gssStatus.noCredentials, sspi.noCredentials],
    text: /no credentials cache|no kerberos credentials|matching credential not found|no ticket file|get.principal/i,
  },
]

export interface LoginAttempt {
  /** As in `kafka/broker.example.com`. */
  readonly service: string
  readonly principal: string | null
  readonly keytab: string | null
  readonly isWindows: boolean
}

/** Says what went wrong and what to do, followed by the original message. */
export function describeKerberosError({ problem, message }: KerberosError, attempt: LoginAttempt): string {
  return problem === undefined ? `Kerberos failed: ${message}` : `${adviceFor(problem, attempt)} (${message})`
}

function adviceFor(problem: KerberosProblem, { service, principal, keytab, isWindows }: LoginAttempt): string {
  const getTicket = isWindows
    ? 'log on to Windows with a domain account'
    : `run kinit${principal === null ? '' : ` ${principal}`}`
  switch (problem) {
    case 'no-ticket':
      return `there is no valid Kerberos ticket: ${getTicket}`
    case 'ticket-expired':
      return `the Kerberos ticket has expired: ${getTicket}`
    case 'clock-skew':
      return "this computer's clock differs too much from the KDC's: synchronize it, then get a new ticket"
    case 'unknown-service':
      return `the KDC does not know the service principal ${service}: check the service name, and connect by the host name in the broker's principal`
    case 'kdc-unreachable':
      return 'the KDC is unreachable: check the network or VPN, and the kdc entries in krb5.conf'
    case 'unknown-realm':
      return 'no KDC is configured for the realm: check default_realm, [realms] and [domain_realm] in krb5.conf'
    case 'keytab-entry-missing':
      return `the keytab has no key for ${principal}: list its principals with klist -k ${keytab}`
    case 'keytab-rejected':
      return `the KDC rejected ${principal ?? 'the principal'}: check that it exists and is enabled, and that its keytab is current`
  }
}
