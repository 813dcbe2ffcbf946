import type { Env } from '../../../broker-core/kafka/env/env.ts'
import type { Socket } from '../../../broker-core/kafka/env/network.ts'
import { createFrameSplitter } from '../../../broker-core/kafka/wire/frame-splitter.ts'
import { type RecordedEvent, toHex } from '../recording.ts'

/** The client id of the recorder's own polls, which are not traffic. */
export const observerId = 'corpus-observer'
const ignoredClientId = new RegExp(`^(${observerId}|broker-\\d+-.*|raft-client-\\d+)$`)
const clientIdAt = 10

function clientIdOf(request: Uint8Array): string {
  const length = Math.max(0, Buffer.from(request).readInt16BE(clientIdAt - 2))
  return Buffer.from(request.subarray(clientIdAt, clientIdAt + length)).toString()
}

/** Wraps a broker's environment, and reports the frames of its clients as they cross the sockets. */
export function tapSockets(env: Env, add: (event: RecordedEvent) => void): Env {
  /** Why the broker closed a connection, by the client's address. */
  const closeReasons = new Map<string, string>()
  let connections = 0

  function tap(socket: Socket): Socket {
    const connection = ++connections
    const requests = createFrameSplitter()
    const responses = createFrameSplitter()
    let isRecorded: boolean | undefined
    const onRequest = (frame: Uint8Array) => {
      isRecorded ??= !ignoredClientId.test(clientIdOf(frame))
      if (isRecorded) add(['request', connection, toHex(frame.fill(0, 4, 8))])
    }
    const onResponse = (frame: Uint8Array) => add(['response', connection, toHex(frame.fill(0, 0, 4))])
    const onClose = () => {
      const reason = closeReasons.get(socket.remoteAddress)
      if (isRecorded) add(['close', connection, reason === undefined ? { by: 'client' } : { by: 'broker', reason }])
    }
    return {
      remoteAddress: socket.remoteAddress,
      setHandlers: handlers =>
        socket.setHandlers({
          data(bytes) {
            requests.push(bytes, onRequest)
            handlers.data(bytes)
          },
          drained: () => handlers.drained(),
          closed(error) {
            onClose()
            handlers.closed(error)
          },
        }),
      write(chunks, sent) {
        if (isRecorded) for (const chunk of chunks) responses.push(chunk, onResponse)
        return socket.write(chunks, sent)
      },
      bufferedBytes: () => socket.bufferedBytes(),
      pause: () => socket.pause(),
      resume: () => socket.resume(),
      end: () => socket.end(),
      destroy: () => socket.destroy(),
    }
  }

  return {
    ...env,
    logger: {
      write(_, event, fields) {
        if (event === 'connection.closing') closeReasons.set(String(fields?.['peer']), String(fields?.['reason']))
      },
    },
    network: { ...env.network, listen: (endpoint, accept) => env.network.listen(endpoint, socket => accept(tap(socket))) },
  }
}
