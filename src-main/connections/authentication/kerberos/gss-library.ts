// Loads the system's GSS-API library (RFC 2744), declares its C functions, and turns their status codes into errors. The library is MIT
// Kerberos or Heimdal on Linux, and the GSS framework on macOS.
// It is called through `koffi`, a foreign function interface, in which an output parameter is an array with one element that the C
// function overwrites. A bare `[0]` is an output parameter whose value is not needed.
import koffi, { type LibraryHandle } from 'koffi'
import { gssStatus, KerberosError } from './kerberos-error.ts'

type TypeSpec = Parameters<typeof koffi.alloc>[0]
type NativeFunction = ReturnType<LibraryHandle['func']>
/** A pointer to an object that the library owns. */
export type GssHandle = bigint | null
/** An output parameter. */
export type GssOutput<T> = [T]
export interface GssBuffer {
  length: number
  value: GssHandle | Uint8Array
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
  // Each function returns a major status (the standard error code), and writes a minor status (the Kerberos one) to its first parameter.
  const define = (name: string, ...parameters: TypeSpec[]) => library.func(name, 'uint32_t', [outNumber, ...parameters])
  // An optional parameter for which we always pass null.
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

/** The object identifier of the Kerberos mechanism. */
export const kerberosOid = objectId('2a864886f712010202')
/** A set of mechanisms with Kerberos as its only element. */
export const kerberosOidSet = allocateForever(koffi.struct({ count: 'size_t', elements: 'void *' }), {
  count: 1,
  elements: kerberosOid,
})
export const gssNameTypes = { 'host-based': objectId('2a864886f71201020104'), principal: objectId('2a864886f71201020201') }

const statusType = { major: 1, minor: 2 }
/** The lower bits of a major status are only supplementary, such as "continue needed". */
const errorBits = 0xffff_0000

let boundFunctions: ReturnType<typeof bindFunctions> | undefined
/** Returns the library's functions. The first call loads the library. */
export const gss = () => (boundFunctions ??= bindFunctions())

export const emptyGssBuffer = (): GssBuffer => ({ length: 0, value: null })
export const toGssBuffer = (bytes: Uint8Array): GssBuffer => ({ length: bytes.length, value: bytes })

/** Copies a buffer that the library allocated, and releases it. */
export function takeGssBytes(buffer: GssBuffer): Buffer {
  const bytes = Buffer.from(buffer.length === 0 ? [] : (koffi.decode(buffer.value, 'uint8_t', buffer.length) as Uint8Array))
  gss().releaseBuffer([0], buffer)
  return bytes
}

function statusText(status: number, type: number): string {
  const text = emptyGssBuffer()
  gss().displayStatus([0], status, type, kerberosOid, [0], text)
  return takeGssBytes(text).toString('utf8').replaceAll('\0', '').trim()
}

/** Returns the major status, or throws a KerberosError if it is an error. */
export function checkGssStatus(major: number, [minor]: GssOutput<number>): number {
  if ((major & errorBits) === 0) return major
  // For expired credentials, MIT Kerberos can return a minor status that reads "Success".
  const hasDetail = minor !== 0 && (major & errorBits) !== gssStatus.credentialsExpired
  const text = (hasDetail ? statusText(minor, statusType.minor) : '') || statusText(major, statusType.major)
  throw new KerberosError(text, [minor, major & errorBits])
}

/** Calls a GSS function with the arguments that follow the minor status. Returns the major status, or throws a KerberosError. */
export function callGss(operation: NativeFunction, ...args: readonly unknown[]): number {
  const minor: GssOutput<number> = [0]
  return checkGssStatus(operation(minor, ...args) as number, minor)
}
