export { readStacks, type Stack } from "../clusters";
export { drawStacks } from "./draw-stacks";
export { mermaidChart } from "../reach/mermaid";
