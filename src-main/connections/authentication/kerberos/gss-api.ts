// Authenticates with Kerberos through the system's GSS-API library (RFC 2744): reads the user's ticket cache, and performs the handshake
// with a broker. `gss()` has the library's C functions, and `callGss` calls one and throws if it fails.
// An output parameter is an array with one element, which the C function overwrites. A bare `[0]` is an output parameter whose value is
// not needed, and a bare `null` is an omitted optional parameter.
import { promisify } from 'node:util'
import type { SecurityContext } from '../../../../broker-core/kafka/wire/gssapi.ts'
import {
  toGssBuffer,
  callGss,
  checkGssStatus,
  emptyGssBuffer,
  gss,
  type GssBuffer,
  type GssHandle,
  kerberosOid,
  gssNameTypes,
  kerberosOidSet,
  type GssOutput,
  takeGssBytes,
} from './gss-library.ts'

/** GSS_C_INITIATE: the credential is used by a client. */
const forInitiating = 1
/** A lifetime of 0 selects the default. */
const defaultLifetime = 0
const contextFlags = { mutual: 2, sequence: 8, integrity: 32 }
const requestedFlags = contextFlags.mutual | contextFlags.sequence | contextFlags.integrity

/** The ticket-granting ticket in a cache. */
export interface Credential {
  readonly handle: GssOutput<GssHandle>
  readonly principal: string
  readonly lifetimeSeconds: number
  release(): void
}

/** Reads a ticket cache, or the default one. */
export function acquireCredential(cache: string | null): Credential {
  const handle: GssOutput<GssHandle> = [null]
  const name: GssOutput<GssHandle> = [null]
  const lifetime: GssOutput<number> = [0]
  const release = () => void gss().releaseCredential([0], handle)
  // Selecting a cache affects the whole thread, so it is undone right after the synchronous calls below.
  const previousCache: GssOutput<GssHandle> = [null]
  if (cache !== null) callGss(gss().selectCache, cache, previousCache)
  try {
    callGss(gss().acquireCredential, null, defaultLifetime, kerberosOidSet, forInitiating, handle, null, lifetime)
    callGss(gss().inquireCredential, handle[0], name, lifetime, null, null)
    const text = emptyGssBuffer()
    callGss(gss().displayName, name[0], text, null)
    return { handle, principal: takeGssBytes(text).toString('utf8'), lifetimeSeconds: lifetime[0], release }
  } catch (error) {
    release()
    throw error
  } finally {
    gss().releaseName([0], name)
    if (cache !== null) selectDefaultCache(previousCache[0])
  }
}

/**
 * To select the default cache, MIT Kerberos needs null, while Heimdal crashes on null and needs an empty name. When another cache is
 * selected, only MIT reports the previous one, so `previousCache` tells the two libraries apart.
 */
function selectDefaultCache(previousCache: GssHandle): void {
  const isMit = previousCache !== null
  gss().selectCache([0], isMit ? null : '', null)
}

export interface TargetName {
  /** `host-based`: `kafka@host`, whose realm the library determines. `principal`: `kafka/host@REALM`. */
  readonly type: keyof typeof gssNameTypes
  readonly text: string
}

/** The library's objects for the handshake with one broker. */
interface Handshake {
  readonly credential: Credential
  readonly targetName: GssOutput<GssHandle>
  readonly context: GssOutput<GssHandle>
}

/**
 * Starts authenticating to a broker. Requests a service ticket from the KDC, on another thread, unless the cache has one.
 * The credential is released when the context is closed, or if this fails.
 */
export async function createGssContext(credential: Credential, target: TargetName): Promise<SecurityContext> {
  const handshake: Handshake = { credential, targetName: [null], context: [null] }
  try {
    callGss(gss().importName, toGssBuffer(Buffer.from(target.text)), gssNameTypes[target.type], handshake.targetName)
    const initialToken = await createInitialToken(handshake)
    return {
      principal: credential.principal,
      initialToken,
      complete: response => verifyBrokerResponse(handshake, response),
      unwrap: message => unwrapMessage(handshake, message),
      wrap: message => wrapMessage(handshake, message),
      close: () => releaseHandshake(handshake),
    }
  } catch (error) {
    releaseHandshake(handshake)
    throw error
  }
}

/** The first step of the handshake. It may wait for the KDC, so it uses the asynchronous form of the function. */
async function createInitialToken(handshake: Handshake): Promise<Buffer> {
  const minorStatus: GssOutput<number> = [0]
  const token = emptyGssBuffer()
  const initArguments = listInitArguments(handshake, { input: emptyGssBuffer(), output: token, grantedFlags: [0] })
  const majorStatus = (await promisify(gss().initContext.async)(minorStatus, ...initArguments)) as number
  checkGssStatus(majorStatus, minorStatus)
  return takeGssBytes(token)
}

/** The second step of the handshake. Throws unless the response completes the mutual authentication. */
function verifyBrokerResponse(handshake: Handshake, response: Uint8Array): void {
  const output = emptyGssBuffer()
  const grantedFlags: GssOutput<number> = [0]
  const status = callGss(
    gss().initContext,
    ...listInitArguments(handshake, { input: toGssBuffer(response), output, grantedFlags }),
  )
  // There is no further token to send, so this only releases the buffer.
  takeGssBytes(output)
  const isComplete = status === 0
  const isMutual = (grantedFlags[0] & contextFlags.mutual) !== 0
  if (!isComplete || !isMutual) throw new Error("it does not prove the broker's identity")
}

/** Returns the arguments of `gss_init_sec_context` that follow the minor status. */
function listInitArguments(
  { credential, context, targetName }: Handshake,
  {
    input,
    output,
    grantedFlags,
  }: { readonly input: GssBuffer; readonly output: GssBuffer; readonly grantedFlags: GssOutput<number> },
): unknown[] {
  return [
    credential.handle[0],
    context,
    targetName[0],
    kerberosOid,
    requestedFlags,
    defaultLifetime,
    null, // channel bindings
    input,
    null, // actual mechanism
    output,
    grantedFlags,
    null, // granted lifetime
  ]
}

function unwrapMessage({ context }: Handshake, message: Uint8Array): Uint8Array {
  const output = emptyGssBuffer()
  callGss(gss().unwrap, context[0], toGssBuffer(message), output, null, null)
  return takeGssBytes(output)
}

/** Adds a checksum to the message, but does not encrypt it. */
function wrapMessage({ context }: Handshake, message: Uint8Array): Uint8Array {
  const noEncryption = 0
  const defaultQualityOfProtection = 0
  const output = emptyGssBuffer()
  callGss(gss().wrap, context[0], noEncryption, defaultQualityOfProtection, toGssBuffer(message), null, output)
  return takeGssBytes(output)
}

function releaseHandshake({ credential, context, targetName }: Handshake): void {
  gss().deleteContext([0], context, null)
  gss().releaseName([0], targetName)
  credential.release()
}
