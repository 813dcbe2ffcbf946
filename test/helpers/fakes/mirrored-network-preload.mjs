// Imposes the rule of WSL 2's mirrored networking on a Node process and its threads: a connection to a closed port of 127.0.0.1 is not
// refused, but stays unanswered.
import { Socket } from 'node:net'

// oxlint-disable-next-line typescript/unbound-method -- it is called with its socket
const { destroy } = Socket.prototype

Socket.prototype.destroy = function (error) {
  const isRefusal = error?.code === 'ECONNREFUSED' && error.address === '127.0.0.1'
  if (!isRefusal) return destroy.call(this, error)
  this.connecting = true
  // A pending connection keeps its process alive.
  const pending = setInterval(() => undefined, 60_000)
  return this.once('close', () => clearInterval(pending))
}
