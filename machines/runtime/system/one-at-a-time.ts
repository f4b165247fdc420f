/**
 * Lets only one request for each key run at a time. Callers meanwhile share the next one, so no response is older than its call.
 */
export function oneAtATime<T>(request: (key: string) => Promise<T>): (key: string) => Promise<T> {
  const running = new Map<string, { readonly answer: Promise<T>; next?: Promise<T> }>();
  const begin = (key: string): Promise<T> => {
    const answer = request(key).finally(() => {
      if (running.get(key)?.next === undefined) running.delete(key);
    });
    running.set(key, { answer });
    return answer;
  };
  return (key) => {
    const request = running.get(key);
    if (request === undefined) return begin(key);
    const again = (): Promise<T> => begin(key);
    return (request.next ??= request.answer.then(again, again));
  };
}
