// The system's GSS-API (RFC 2744): MIT Kerberos or Heimdal on Linux, the GSS framework on macOS.
// It is called through `koffi`, a foreign function interface, in which an output parameter is an array with one element that the C
// function overwrites. A bare `[0]` is such a parameter whose value is not needed, and a bare `null` is an omitted optional one.
import { promisify } from 'node:util'
import koffi, { type LibraryHandle } from 'koffi'
import type { SecurityContext } from '../../../../broker-core/kafka/wire/gssapi.ts'
import { gssStatus, KerberosError } from './kerberos-error.ts'

type TypeSpec = Parameters<typeof koffi.alloc>[0]
type NativeFunction = ReturnType<LibraryHandle['func']>
type Handle = bigint | null
/** An output parameter. */
type Out<T> = [T]
interface GssBuffer {
  length: number
  value: Handle | Uint8Array
}

const libraryNames =
  process.platform === 'darwin' ? ['/System/Library/Frameworks/GSS.framework/GSS'] : ['libgssapi_krb5.so.2', 'libgssapi.so.3']

function loadLibrary(): LibraryHandle {
  for (const name of libraryNames) {
    try {
      return koffi.load(name)
    } catch {
      // Try the next implementation.
    }
  }
  throw new Error('the Kerberos library was not found: install krb5-user (Debian, Ubuntu) or krb5-workstation (Red Hat, Fedora)')
}

function bindFunctions() {
  const library = loadLibrary()
  const buffer = koffi.pointer(koffi.struct({ length: 'size_t', value: 'void *' }))
  const outBuffer = koffi.out(buffer)
  const outHandle = koffi.out('void **')
  const outNumber = koffi.out('uint32_t *')
  const inOutHandle = koffi.inout('void **')
  // Each function returns a major status, and has the minor status as its first parameter.
  const define = (name: string, ...parameters: TypeSpec[]) => library.func(name, 'uint32_t', [outNumber, ...parameters])
  const unused = 'void *'
  return {
    selectCache: define('gss_krb5_ccache_name', 'str', outHandle),
    acquireCredential: define('gss_acquire_cred', unused, 'uint32_t', 'void *', 'int', outHandle, unused, outNumber),
    inquireCredential: define('gss_inquire_cred', 'void *', outHandle, outNumber, unused, unused),
    importName: define('gss_import_name', buffer, 'void *', outHandle),
    displayName: define('gss_display_name', 'void *', outBuffer, unused),
    displayStatus: define('gss_display_status', 'uint32_t', 'int', 'void *', koffi.inout('uint32_t *'), outBuffer),
    initContext: define(
      'gss_init_sec_context',
      'void *', // credential
      inOutHandle, // context
      'void *', // target name
      'void *', // mechanism
      'uint32_t', // requested flags
      'uint32_t', // requested lifetime
      unused,
      buffer, // input token
      unused,
      outBuffer, // output token
      outNumber, // granted flags
      unused,
    ),
    wrap: define('gss_wrap', 'void *', 'int', 'uint32_t', buffer, unused, outBuffer),
    unwrap: define('gss_unwrap', 'void *', buffer, outBuffer, unused, unused),
    releaseBuffer: define('gss_release_buffer', buffer),
    releaseName: define('gss_release_name', inOutHandle),
    releaseCredential: define('gss_release_cred', inOutHandle),
    deleteContext: define('gss_delete_sec_context', inOutHandle, unused),
  }
}

/** Copies a value to memory that is never freed, because the library may keep pointers to object identifiers. */
function allocateForever(type: TypeSpec, value: unknown): bigint {
  const pointer = koffi.alloc(type, 1) as bigint
  koffi.encode(pointer, type, value)
  return pointer
}

/** Builds an object identifier from its DER bytes, because the libraries export them under different names. */
function objectId(hex: string): bigint {
  const bytes = Buffer.from(hex, 'hex')
  // On Intel Macs, the struct has no padding.
  const layout = process.platform === 'darwin' && process.arch === 'x64' ? koffi.pack : koffi.struct
  const elements = allocateForever(koffi.array('uint8_t', bytes.length), bytes)
  return allocateForever(layout({ length: 'uint32_t', elements: 'void *' }), { length: bytes.length, elements })
}

const kerberosMechanism = objectId('2a864886f712010202')
const onlyKerberos = allocateForever(koffi.struct({ count: 'size_t', elements: 'void *' }), {
  count: 1,
  elements: kerberosMechanism,
})
const nameTypes = { 'host-based': objectId('2a864886f71201020104'), principal: objectId('2a864886f71201020201') }

/** GSS_C_INITIATE: the credential is used by a client. */
const forInitiating = 1
/** A lifetime of 0 asks for the default. */
const defaultLifetime = 0
const statusType = { major: 1, minor: 2 }
const contextFlags = { mutual: 2, sequence: 8, integrity: 32 }
const requestedFlags = contextFlags.mutual | contextFlags.sequence | contextFlags.integrity
/** The lower bits of a major status are only supplementary, such as "continue needed". */
const errorBits = 0xffff_0000

let boundFunctions: ReturnType<typeof bindFunctions> | undefined
const gss = () => (boundFunctions ??= bindFunctions())

const emptyBuffer = (): GssBuffer => ({ length: 0, value: null })
const bufferOf = (bytes: Uint8Array): GssBuffer => ({ length: bytes.length, value: bytes })

/** Copies a buffer that the library allocated, and releases it. */
function takeBytes(buffer: GssBuffer): Buffer {
  const bytes = Buffer.from(buffer.length === 0 ? [] : (koffi.decode(buffer.value, 'uint8_t', buffer.length) as Uint8Array))
  gss().releaseBuffer([0], buffer)
  return bytes
}

function statusText(status: number, type: number): string {
  const text = emptyBuffer()
  gss().displayStatus([0], status, type, kerberosMechanism, [0], text)
  return takeBytes(text).toString('utf8').replaceAll('\0', '').trim()
}

function checkStatus(major: number, [minor]: Out<number>): number {
  if ((major & errorBits) === 0) return major
  // For expired credentials, MIT Kerberos can return a minor status that reads "Success".
  const hasDetail = minor !== 0 && (major & errorBits) !== gssStatus.credentialsExpired
  const text = (hasDetail ? statusText(minor, statusType.minor) : '') || statusText(major, statusType.major)
  throw new KerberosError(text, [minor, major & errorBits])
}

/** Calls a GSS function, and returns its major status. Throws a KerberosError if that is an error. */
function call(operation: NativeFunction, ...args: readonly unknown[]): number {
  const minor: Out<number> = [0]
  return checkStatus(operation(minor, ...args) as number, minor)
}

/** The ticket-granting ticket in a cache. */
export interface Credential {
  readonly handle: Out<Handle>
  readonly principal: string
  readonly lifetimeSeconds: number
  release(): void
}

/** Reads a ticket cache, or the default one. */
export function acquireCredential(cache: string | null): Credential {
  const handle: Out<Handle> = [null]
  const name: Out<Handle> = [null]
  const lifetime: Out<number> = [0]
  const release = () => void gss().releaseCredential([0], handle)
  // Selecting a cache affects the whole thread, so it is undone right after the synchronous calls below.
  const previousCache: Out<Handle> = [null]
  if (cache !== null) call(gss().selectCache, cache, previousCache)
  try {
    call(gss().acquireCredential, null, defaultLifetime, onlyKerberos, forInitiating, handle, null, lifetime)
    call(gss().inquireCredential, handle[0], name, lifetime, null, null)
    const text = emptyBuffer()
    call(gss().displayName, name[0], text, null)
    return { handle, principal: takeBytes(text).toString('utf8'), lifetimeSeconds: lifetime[0], release }
  } catch (error) {
    release()
    throw error
  } finally {
    gss().releaseName([0], name)
    // Return to the default cache. MIT needs null for that, while Heimdal crashes on null and needs an empty name.
    // Only MIT reports a previous cache, which tells the two apart.
    if (cache !== null) gss().selectCache([0], previousCache[0] === null ? '' : null, null)
  }
}

export interface TargetName {
  /** `host-based`: `kafka@host`, whose realm the library determines. `principal`: `kafka/host@REALM`. */
  readonly type: keyof typeof nameTypes
  readonly text: string
}

/**
 * Starts authenticating to a broker. Requests a service ticket from the KDC, on another thread, unless the cache has one.
 * The credential is released when the context is closed, or if this fails.
 */
export async function createGssContext(credential: Credential, target: TargetName): Promise<SecurityContext> {
  const name: Out<Handle> = [null]
  const context: Out<Handle> = [null]
  const close = (): void => {
    gss().deleteContext([0], context, null)
    gss().releaseName([0], name)
    credential.release()
  }
  // The order is that of `initContext` in `bindFunctions`.
  const initArguments = (input: GssBuffer, output: GssBuffer, flags: Out<number>): unknown[] => {
    return [
      credential.handle[0],
      context,
      name[0],
      kerberosMechanism,
      requestedFlags,
      defaultLifetime,
      null,
      input,
      null,
      output,
      flags,
      null,
    ]
  }
  const transformMessage = (operation: NativeFunction, argumentsFor: (output: GssBuffer) => unknown[]): Uint8Array => {
    const output = emptyBuffer()
    call(operation, context[0], ...argumentsFor(output))
    return takeBytes(output)
  }
  try {
    call(gss().importName, bufferOf(Buffer.from(target.text)), nameTypes[target.type], name)
    const minor: Out<number> = [0]
    const token = emptyBuffer()
    const major = (await promisify(gss().initContext.async)(minor, ...initArguments(emptyBuffer(), token, [0]))) as number
    checkStatus(major, minor)
    return {
      principal: credential.principal,
      initialToken: takeBytes(token),
      complete(response) {
        const output = emptyBuffer()
        const flags: Out<number> = [0]
        const status = call(gss().initContext, ...initArguments(bufferOf(response), output, flags))
        // There is no further token to send, so this only releases the buffer.
        takeBytes(output)
        if (status !== 0 || (flags[0] & contextFlags.mutual) === 0) throw new Error("it does not prove the broker's identity")
      },
      unwrap: message => transformMessage(gss().unwrap, output => [bufferOf(message), output, null, null]),
      // The two zeros ask for integrity without encryption, and for the default quality of protection.
      wrap: message => transformMessage(gss().wrap, output => [0, 0, bufferOf(message), null, output]),
      close,
    }
  } catch (error) {
    close()
    throw error
  }
}
