import { deferred } from '../base/deferred.ts'

/** Requests that the other thread has not answered yet. */
export interface ThreadRequests<Request, Answer> {
  ask(request: Request): Promise<Answer>
  answered(id: number, answer: Answer): void
  /** No more answers will come. */
  close(reason: string): void
}

export function threadRequests<Request, Answer>(send: (id: number, request: Request) => void): ThreadRequests<Request, Answer> {
  const waiting = new Map<number, ReturnType<typeof deferred<Answer>>>()
  let lastId = 0
  let endedBecause: string | undefined
  return {
    async ask(request) {
      if (endedBecause !== undefined) throw new Error(endedBecause)
      lastId += 1
      const answer = deferred<Answer>()
      waiting.set(lastId, answer)
      send(lastId, request)
      return await answer.promise
    },
    answered(id, answer) {
      waiting.get(id)?.resolve(answer)
      waiting.delete(id)
    },
    close(reason) {
      endedBecause = reason
      for (const answer of waiting.values()) answer.reject(new Error(reason))
      waiting.clear()
    },
  }
}
