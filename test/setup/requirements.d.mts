interface Answer {
  readonly path?: string
  readonly reason?: string
}

export function findFranzGo(say: (text: string) => void): Answer
export function findKcat(): Answer
export function findLibrdkafka(say: (text: string) => void): Answer
export function findNode(major: number, say: (text: string) => void): Answer
export function findPythonClients(say: (text: string) => void): Answer
export function findPythonTools(say: (text: string) => void): Answer
export function findGoApplications(say: (text: string) => void): Answer
