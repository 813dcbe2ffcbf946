// Kerberos on Windows, with the tickets of the user's logon session. SSPI is the Windows counterpart of GSSAPI. Its C functions are called
// through koffi, a foreign function interface, which represents native pointers as bigints.
import { userInfo } from 'node:os'
import { promisify } from 'node:util'
import koffi from 'koffi'
import type { SecurityContext } from '../../../../broker-core/kafka/wire/gssapi.ts'
import { KerberosError } from './kerberos-error.ts'

const library = koffi.load('secur32.dll')
const bindFunction = (name: string, ...parameters: string[]) => library.func('__stdcall', name, 'int32_t', parameters)
const pointer = 'void *'
const sspi = {
  acquireCredentials: bindFunction('AcquireCredentialsHandleW', pointer, 'str16', 'uint32_t', ...Array<string>(6).fill(pointer)),
  initContext: bindFunction(
    'InitializeSecurityContextW',
    pointer, // credentials
    pointer, // context so far
    'str16', // target name
    'uint32_t', // requested flags
    'uint32_t', // reserved
    'uint32_t', // byte order
    pointer, // input buffers
    'uint32_t', // reserved
    pointer, // new context
    pointer, // output buffers
    pointer, // granted flags
    pointer, // expiry
  ),
  queryContext: bindFunction('QueryContextAttributesW', pointer, 'uint32_t', pointer),
  encrypt: bindFunction('EncryptMessage', pointer, 'uint32_t', pointer, 'uint32_t'),
  decrypt: bindFunction('DecryptMessage', pointer, pointer, 'uint32_t', pointer),
  deleteContext: bindFunction('DeleteSecurityContext', pointer),
  freeCredentials: bindFunction('FreeCredentialsHandle', pointer),
}
/** SSPI passes data as a SecBufferDesc, which points to an array of SecBuffers. */
const secBuffer = koffi.struct({ length: 'uint32_t', type: 'uint32_t', data: pointer })
const secBufferDesc = koffi.struct({ version: 'uint32_t', count: 'uint32_t', buffers: pointer })

/** SECPKG_CRED_OUTBOUND: the credentials of a client. */
const outboundCredentials = 2
/** SECURITY_NATIVE_DREP */
const nativeByteOrder = 0x10
/** SECPKG_ATTR_SIZES */
const sizesAttribute = 0
/** SECQOP_WRAP_NO_ENCRYPT: signs a message without encrypting it. */
const withoutEncryption = 0x8000_0001
const contextFlags = { mutual: 0x2, sequence: 0x8, integrity: 0x1_0000 }
const requestedFlags = contextFlags.mutual | contextFlags.sequence | contextFlags.integrity
const bufferType = { data: 1, token: 2, padding: 9, stream: 10 }
/** The highest value of MaxTokenSize. */
const tokenBytesMax = 65_535

function checkStatus(status: unknown): number {
  const code = status as number
  if (code < 0) throw new KerberosError(`SSPI status 0x${(code >>> 0).toString(16)}`, [code])
  return code
}

/** Native memory for one context. SSPI writes into the buffers that it is given, also from another thread. */
function createMemory() {
  const blocks: bigint[] = []
  const allocate = (bytes: number): bigint => {
    blocks.push(koffi.alloc('uint8_t', Math.max(bytes, 1)) as bigint)
    return blocks.at(-1) as bigint
  }
  /**
   * Builds a SecBufferDesc with one buffer for each part. A number as the content creates an empty buffer of that size.
   * After the SSPI call, `read(index)` returns the content of the buffer at that index.
   */
  function createBuffers(...parts: readonly (readonly [type: number, content: Uint8Array | number])[]) {
    const size = koffi.sizeof(secBuffer)
    const buffers = allocate(parts.length * size)
    for (const [index, [type, content]] of parts.entries()) {
      const length = typeof content === 'number' ? content : content.length
      const data = allocate(length)
      if (typeof content !== 'number' && length > 0) koffi.encode(data, 'uint8_t', content, length)
      koffi.encode(buffers, index * size, secBuffer, { length, type, data })
    }
    const descriptor = allocate(koffi.sizeof(secBufferDesc))
    koffi.encode(descriptor, secBufferDesc, { version: 0, count: parts.length, buffers })
    const read = (index: number): Buffer => {
      const { length, data } = koffi.decode(buffers, index * size, secBuffer) as { length: number; data: bigint }
      return Buffer.from(length === 0 ? [] : (koffi.decode(data, 'uint8_t', length) as Uint8Array))
    }
    return { descriptor, read }
  }
  return { allocate, createBuffers, free: () => blocks.splice(0).forEach(block => koffi.free(block)) }
}

/** `target` is a service principal name, as in `kafka/broker.example.com`. Requests its ticket on another thread. */
export async function createSspiContext(target: string): Promise<SecurityContext> {
  const { allocate, createBuffers, free } = createMemory()
  const handleBytes = 2 * koffi.sizeof(pointer)
  const credentials = allocate(handleBytes)
  const context = allocate(handleBytes)
  const grantedFlags = allocate(4)
  const expiry = allocate(8)
  const cleanUps = [free]
  const close = (): void => cleanUps.splice(0).forEach(cleanUp => cleanUp())
  // The arguments of `sspi.initContext`. The first call has no input, and no prior context.
  const buildInitArguments = (input: bigint | null, output: bigint): unknown[] => {
    const prior = input === null ? null : context
    return [credentials, prior, target, requestedFlags, 0, nativeByteOrder, input, 0, context, output, grantedFlags, expiry]
  }
  try {
    // The nulls select the logged-on user.
    checkStatus(sspi.acquireCredentials(null, 'Kerberos', outboundCredentials, null, null, null, null, credentials, expiry))
    cleanUps.unshift(() => void sspi.freeCredentials(credentials))
    const token = createBuffers([bufferType.token, tokenBytesMax])
    checkStatus(await promisify(sspi.initContext.async)(...buildInitArguments(null, token.descriptor)))
    cleanUps.unshift(() => void sspi.deleteContext(context))
    return {
      principal: userInfo().username,
      initialToken: token.read(0),
      complete(response) {
        const input = createBuffers([bufferType.token, response])
        const output = createBuffers([bufferType.token, tokenBytesMax])
        const status = checkStatus(sspi.initContext(...buildInitArguments(input.descriptor, output.descriptor)))
        const isMutual = (koffi.decode.uint32(grantedFlags) & contextFlags.mutual) !== 0
        // Any status but 0 means that the handshake is not complete.
        if (status !== 0 || !isMutual) throw new Error("it does not prove the broker's identity")
      },
      unwrap(message) {
        // SSPI takes the wrapped message from the first buffer, and points the second one at its payload.
        const { descriptor, read } = createBuffers([bufferType.stream, message], [bufferType.data, 0])
        checkStatus(sspi.decrypt(context, descriptor, 0, new Uint32Array(1)))
        return read(1)
      },
      wrap(message) {
        // The four fields of SecPkgContext_Sizes. The last two are the sizes of the padding and of the security trailer.
        const sizes = new Uint32Array(4)
        checkStatus(sspi.queryContext(context, sizesAttribute, sizes))
        const [, , blockBytes = 0, trailerBytes = 0] = sizes
        const { descriptor, read } = createBuffers(
          [bufferType.token, trailerBytes],
          [bufferType.data, message],
          [bufferType.padding, blockBytes],
        )
        checkStatus(sspi.encrypt(context, withoutEncryption, descriptor, 0))
        return Buffer.concat([read(0), read(1), read(2)])
      },
      close,
    }
  } catch (error) {
    close()
    throw error
  }
}
