import type { Figures, Table } from './benchmark.d.ts'

export function median(values: readonly number[]): number
export function findMedians(rounds: readonly Figures[]): Figures
export function measureColumns<T extends string>(
  columns: readonly T[],
  measure: (column: T, round: number) => Promise<Figures>,
  roundCount?: number,
): Promise<Table>
export function timeMs(work: () => Promise<unknown>): Promise<number>
export function repeat<T>(count: number, work: (index: number) => Promise<T>, concurrency?: number): Promise<T[]>
export function measureRate<T>(durationMs: number, lanes: readonly T[], work: (lane: T) => Promise<unknown>): Promise<number>
export function waitUntil(what: string, isTrue: () => boolean | Promise<boolean>, intervalMs?: number): Promise<void>
