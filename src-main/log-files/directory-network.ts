import { setImmediate as nextTurn } from 'node:timers/promises'
import { joinBytes } from '../../broker-core/kafka/base/bytes/join-bytes.ts'
import type { Compression } from '../../broker-core/kafka/env/codec.ts'
import { NetworkError, type Network, type Socket, type SocketHandlers } from '../../broker-core/kafka/env/network.ts'
import { decodeRequest, encodeResponse } from '../../broker-core/kafka/protocol/frames.ts'
import type { Api } from '../../broker-core/kafka/protocol/api.ts'
import { createDirectoryHandlers } from './directory-responses.ts'
import { openDirectoryFiles } from './opened-directory.ts'

/**
 * A simulated network with a single broker, which serves the files of a Kafka log directory. The client and all screens work as with any
 * cluster, but no port is opened, so no other program can read the files. Throws LogDirectoryError.
 */
export function createDirectoryNetwork(path: string, codecs: { readonly compression: Compression }): Network {
  const handlersByKey = createDirectoryHandlers(openDirectoryFiles(path), codecs.compression)
  const apis = new Map<number, Api>([...handlersByKey].map(([key, { api }]) => [key, api]))
  const respond = async (frame: Uint8Array): Promise<Uint8Array[]> => {
    const request = decodeRequest(frame, apis)
    // The client only sends requests that ApiVersions lists.
    if (request.kind !== 'request') throw new NetworkError('reset', 'not supported on a log directory')
    const { apiVersion, correlationId, clientId } = request.header
    const body = await handlersByKey
      .get(request.api.key)
      ?.handle(request.body, { ...localCaller, apiVersion, correlationId, clientId })
    return encodeResponse(request.api, apiVersion, correlationId, body)
  }
  return {
    listen: () => Promise.reject(new NetworkError('not-permitted', 'a log directory cannot be listened on')),
    connect: () => Promise.resolve(createInMemorySocket(respond)),
  }
}

/** Describes the caller to the request handlers. It is always the app's own client, in this process. */
const localCaller = {
  listener: 'log-directory',
  principal: 'User:ANONYMOUS',
  remoteAddress: 'log-directory',
  connectionId: 0,
  isClosed: () => false,
}

/** Each frame starts with its size. */
const sizeFieldBytes = 4

/** An in-memory socket that splits what is written into frames, and responds to them in order. */
function createInMemorySocket(respond: (frame: Uint8Array) => Promise<Uint8Array[]>): Socket {
  let handlers: SocketHandlers | undefined
  let unreadBytes: Uint8Array = new Uint8Array(0)
  let isClosed = false
  let lastResponse = Promise.resolve()
  const close = (error?: NetworkError) => {
    if (isClosed) return
    isClosed = true
    setImmediate(() => handlers?.closed(error))
  }
  const processFrames = () => {
    while (unreadBytes.length >= sizeFieldBytes) {
      const size = new DataView(unreadBytes.buffer, unreadBytes.byteOffset).getUint32(0)
      if (unreadBytes.length < sizeFieldBytes + size) return
      const frame = unreadBytes.slice(sizeFieldBytes, sizeFieldBytes + size)
      unreadBytes = unreadBytes.subarray(sizeFieldBytes + size)
      lastResponse = lastResponse.then(() => processFrame(frame))
    }
  }
  const processFrame = async (frame: Uint8Array): Promise<void> => {
    await nextTurn()
    if (isClosed) return
    try {
      const reply = joinBytes(await respond(frame))
      if (!isClosed) handlers?.data(reply)
    } catch (error) {
      close(error instanceof NetworkError ? error : new NetworkError('reset', (error as Error).message))
    }
  }
  return {
    remoteAddress: 'log-directory',
    setHandlers(next) {
      handlers = next
    },
    write(chunks) {
      unreadBytes = joinBytes([unreadBytes, ...chunks])
      processFrames()
      return true
    },
    bufferedBytes: () => 0,
    pause: () => undefined,
    resume: () => undefined,
    end: () => close(),
    destroy: () => close(),
  }
}
