FROM docker.io/library/node:26-slim
ENV NODE_ENV=production
WORKDIR /app
# Dependencies first: a change of the code then builds and uploads only the last layer.
COPY package.json package-lock.json ./
RUN npm ci && npm cache clean --force
COPY . .
USER node
EXPOSE 3000
CMD ["node", "server.js"]
