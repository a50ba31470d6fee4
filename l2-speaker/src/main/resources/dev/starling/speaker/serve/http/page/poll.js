/**
 * Repeats a request while the tab is visible, one at a time.
 * @template T
 * @param {number} periodMillis
 * @param {(signal: AbortSignal) => Promise<T>} ask
 * @param {(answer: T) => void} onAnswer
 * @param {(error: unknown) => void} onError
 * @returns {() => void} drops the request under way and asks again at once
 */
export function poll(periodMillis, ask, onAnswer, onError) {
  let current = new AbortController();
  let timer = 0;

  function restart() {
    current.abort();
    clearTimeout(timer);
    if (document.hidden) return;
    current = new AbortController();
    const { signal } = current;
    const start = performance.now();
    ask(signal)
      .then(
        (answer) => signal.aborted || onAnswer(answer),
        (error) => signal.aborted || onError(error),
      )
      .finally(() => {
        if (signal.aborted) return;
        // A slow speaker gets a pause too.
        const pause = Math.max(periodMillis / 5, start + periodMillis - performance.now());
        timer = window.setTimeout(restart, pause);
      });
  }

  document.addEventListener("visibilitychange", restart);
  restart();
  return restart;
}
